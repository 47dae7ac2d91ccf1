using System.CommandLine;
using System.Text;
using Walrus.Cli.Common;

namespace Walrus.Cli.Infrastructure;

/// <summary>The options that the commands for writing and reading records share.</summary>
internal static class RecordOptions
{
    public static readonly TimeSpan RetryForDefault = TimeSpan.FromSeconds(30);

    public static Option<string?> Key() =>
        new("--key", "-k") { Description = "Record key, which selects the partition (default: none)", HelpName = "KEY" };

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

    public static ReadOnlyMemory<byte>? KeyOf(string? key) => key is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(key);

    public static KeyValuePair<string, ReadOnlyMemory<byte>?>[] HeadersOf(string[]? headers) =>
    [
        .. (headers ?? []).Select(static header => header.Split('=', 2))
            .Select(static parts => new KeyValuePair<string, ReadOnlyMemory<byte>?>(parts[0], Encoding.UTF8.GetBytes(parts[1]))),
    ];
}
