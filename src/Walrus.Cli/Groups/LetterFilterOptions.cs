using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Groups;

/// <summary>The options that select dead letters. Each command needs its own instance.</summary>
internal sealed class LetterFilterOptions
{
    private const string TimeSyntax = "such as @2026-01-31T12:00Z or @-15m";

    private readonly Option<string[]> _letters = new("--letter")
    {
        Description = "Only these letters, as `groups letters` lists them, such as 0:17,0:18 (default: all)",
        HelpName = "P:OFFSET,...",
    };

    private readonly Option<string?> _reason = new("--reason")
    {
        Description = "Only letters whose reason contains this text (default: all)",
        HelpName = "TEXT",
    };

    private readonly Option<string?> _pattern = new("--exact-reason")
    {
        Description = "Only the letters of one row in the list's reasons (default: all)",
        HelpName = "TEXT",
    };

    private readonly Option<string?> _key =
        new("--key", "-k") { Description = "Only letters with this key (default: all)", HelpName = "KEY" };

    private readonly Option<string[]> _headers = new("--header")
    {
        Description = "Only letters whose record has this header (default: all)",
        HelpName = "NAME=VALUE",
    };

    private readonly Option<string?> _since = new("--since")
    {
        Description = $"Only letters written from this time, {TimeSyntax} (default: all)",
        HelpName = "TIME",
    };

    private readonly Option<string?> _before = new("--before")
    {
        Description = $"Only letters written before this time, {TimeSyntax} (default: all)",
        HelpName = "TIME",
    };

    public void AddTo(Command command)
    {
        foreach (Option option in (Option[])[_letters, _reason, _pattern, _key, _headers, _since, _before])
        {
            command.Add(option);
        }
    }

    /// <summary>Returns null if no option is given.</summary>
    public DeadLetterFilter? Read(ParseResult result, CommandSession session)
    {
        string[] words = result.GetValue(_letters) ?? [];
        DeadLetterFilter filter = new()
        {
            Letters = words is [] ? null : [.. words.SelectMany(static word => word.Split(',')).Select(ParseId).Distinct()],
            Reason = result.GetValue(_reason),
            Pattern = result.GetValue(_pattern),
            Key = result.GetValue(_key),
            Headers = ParseHeaders(result.GetValue(_headers) ?? []),
            FromTime = ReadTime(result, _since, session),
            ToTime = ReadTime(result, _before, session),
        };
        return filter == new DeadLetterFilter() ? null : filter;
    }

    /// <summary>Parses <c>PARTITION:OFFSET</c>.</summary>
    public static DeadLetterId ParseId(string text)
    {
        if (text.Split(':', StringSplitOptions.TrimEntries) is [var first, var second]
            && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out int partition)
            && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out long offset))
        {
            return new DeadLetterId(partition, offset);
        }

        throw new CliException(ExitCode.Usage, $"'{text}' is not valid: use PARTITION:OFFSET, such as 0:17");
    }

    private static Dictionary<string, string>? ParseHeaders(string[] words)
    {
        Dictionary<string, string> headers = new(StringComparer.Ordinal);
        foreach (string word in words)
        {
            if (word.Split('=', 2) is not [{ Length: > 0 } name, var value] || !headers.TryAdd(name, value))
            {
                throw new CliException(ExitCode.Usage, $"--header: '{word}' is not valid: give each name once, as in tenant=acme");
            }
        }

        return headers.Count == 0 ? null : headers;
    }

    private static long? ReadTime(ParseResult result, Option<string?> option, CommandSession session)
    {
        if (result.GetValue(option) is not { } text)
        {
            return null;
        }

        if (PositionOption.Parse(text, session.Time.GetUtcNow()) is not { Kind: LogPositionKind.Time })
        {
            throw new CliException(ExitCode.Usage, $"{option.Name}: '{text}' is not a time: use one {TimeSyntax}");
        }

        return PositionOption.Read(result, option, session)?.Value;
    }
}
