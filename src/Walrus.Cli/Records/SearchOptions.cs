using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Records;

/// <summary>The options of <c>consume</c> that select records.</summary>
internal sealed class SearchOptions
{
    private readonly Option<string?> _contains = Create<string?>("--contains", "TEXT", "whose key or value contains this text");
    private readonly Option<string?> _key = Create<string?>("--record-key", "KEY", "with exactly this key", "-k");
    private readonly Option<string[]> _headers = Create<string[]>("--header", "NAME[=VALUE]", "with this header. Repeatable", "-H");
    private readonly Option<string?> _until = Create<string?>("--until", "@TIME", "up to this time");

    private readonly Option<string[]> _fields =
        Create<string[]>("--field", "PATH[=VALUE]", "whose decoded value has this field, such as customer.id=7. Repeatable");

    public Option[] All => [_contains, _key, _headers, _fields, _until];

    /// <summary>Returns null if no option is given.</summary>
    public RecordFilter? Read(ParseResult result, CommandSession session, LogPosition from)
    {
        if (All.All(option => result.GetResult(option) is null))
        {
            return null;
        }

        var until = PositionOption.Read(result, _until, session);
        var since = from.Kind == LogPositionKind.Time && until is not null ? from.Value : long.MinValue;
        if (until is { Kind: not LogPositionKind.Time } || until?.Value < since)
        {
            throw new CliException(ExitCode.Usage, "--until must be a time, such as @2026-01-31T12:00Z or @-15m, and not before --from");
        }

        return new RecordFilter(result.GetValue(_contains), RecordParts.Key | RecordParts.Value)
        {
            Key = result.GetValue(_key),
            Headers = [.. (result.GetValue(_headers) ?? []).Select(NamedCondition.Parse)],
            Fields = [.. (result.GetValue(_fields) ?? []).Select(NamedCondition.Parse)],
            Since = since,
            Until = until?.Value ?? long.MaxValue,
        };
    }

    private static Option<T> Create<T>(string name, string helpName, string condition, params string[] aliases) =>
        new(name, aliases) { Description = $"Only records {condition} (default: all)", HelpName = helpName };
}
