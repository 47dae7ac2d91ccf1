using System.CommandLine;
using System.Text;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Commands;

/// <summary>The options that the commands for writing and reading records share.</summary>
internal static class RecordOptions
{
    public static readonly TimeSpan RetryForDefault = TimeSpan.FromSeconds(30);

    public static Option<string[]> Key() => new("--key", "-k")
    {
        Description = "Record key, which selects the partition. With --cert, a PEM key file's path acts as --tls-key (default: none)",
        HelpName = "KEY",
        Arity = ArgumentArity.OneOrMore,
    };

    public static Option<string[]> Headers()
    {
        var headers =
            new Option<string[]>("--header", "-H") { Description = "Record header. Repeatable (default: none)", HelpName = "NAME=VALUE" };
        headers.Validators.Add(result =>
        {
            if (result.Tokens.FirstOrDefault(static header => !header.Value.Contains('=')) is { } wrong)
            {
                result.AddError($"--header: '{wrong.Value}' is not NAME=VALUE");
            }
        });
        return headers;
    }

    public static Option<TimeSpan?> RetryFor() =>
        GlobalOptions.DurationOption("--retry-for", "How long to retry after a connection failure (default: 30s)");

    public static Option<long?> FrameBytes() => Arguments.Number(
        "--max-frame-bytes",
        $"The broker's frame size limit (default: {FrameLimits.BytesDefault})",
        "BYTES",
        NameRules.CharsMax + 16,
        FrameLimits.BytesMax);

    public static ReadOnlyMemory<byte>? KeyOf(string[]? keys, CliSettings settings) =>
        (keys ?? []).Where(key => settings.Security.Certificate is null || !PrivateKeyFile.Exists(key)).ToArray() switch
        {
            [] => default(ReadOnlyMemory<byte>?),
            [var key] => Encoding.UTF8.GetBytes(key),
            _ => throw new CliException(ExitCode.Usage, "--key: a record has only one key; pass the option once"),
        };

    public static KeyValuePair<string, ReadOnlyMemory<byte>?>[] HeadersOf(string[]? headers) =>
    [
        .. (headers ?? []).Select(static header => header.Split('=', 2))
            .Select(static parts => new KeyValuePair<string, ReadOnlyMemory<byte>?>(parts[0], Encoding.UTF8.GetBytes(parts[1]))),
    ];
}
