using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;

namespace Walrus.Cli.Inspect;

/// <summary>Shared options of the offline commands <c>inspect</c> and <c>repair</c>.</summary>
internal static class OfflineOptions
{
    public static Argument<string> Directory() => new("DIR") { Description = "Data directory of the broker (its --data-dir)" };

    /// <summary><c>--json</c>, an alias for <c>--output json</c>.</summary>
    public static Option<bool> Json() => new("--json") { Description = "Print JSON. Same as --output json" };

    /// <summary>Whether <c>--json</c> or <c>--output json</c> was given.</summary>
    public static bool IsJson(CommandSession session, bool json) => json || session.Settings.Format == OutputFormat.Json;

    /// <summary>Runs blocking file I/O on the thread pool, and maps its failures to exit codes.</summary>
    public static async Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken)
    {
        try
        {
            return await Task.Run(work, cancellationToken);
        }
        catch (Exception exception) when (OfflineFailure.Describe(exception) is { } failure)
        {
            throw new CliException(failure.Code, failure.Message, exception);
        }
    }
}
