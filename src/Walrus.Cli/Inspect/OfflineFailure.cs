using Walrus.Cli.Common;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>Maps exceptions to an exit code and a one-line message.</summary>
internal static class OfflineFailure
{
    /// <summary>Returns the exit code and message, or null for an unexpected exception, which indicates a bug and must propagate.</summary>
    public static (ExitCode Code, string Message)? Describe(Exception exception) => exception switch
    {
        NotAStoreException => (ExitCode.Usage, $"{exception.Message}: specify the directory that the broker uses as --data-dir"),
        ArgumentException => (ExitCode.Usage, exception.Message),
        DirectoryInUseException => (ExitCode.Refused, exception.Message),
        StorageException => (ExitCode.Refused, exception.Message.ReplaceLineEndings(" ")),
        _ => null,
    };
}
