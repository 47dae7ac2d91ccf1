using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;

namespace Walrus.Broker.Node;

/// <summary>Closes an existing store to other accounts, because it holds the cluster secret and the users' credentials.</summary>
internal static partial class StorePermissions
{
    private const UnixFileMode GroupAndOthers = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Logs a warning for each directory whose mode cannot be changed, except a root with another owner.</summary>
    public static void Restrict(string store, ILogger log)
    {
        if (!OperatingSystem.IsWindows())
        {
            // The subdirectories protect the data if the root is shared or has another owner, as a mounted volume often does.
            RestrictDirectory(store, log, isRoot: true);
            RestrictDirectory(Path.Combine(store, "journal"), log);
            RestrictDirectory(Path.Combine(store, "packs"), log);
        }
    }

    [UnsupportedOSPlatform("windows")]
    private static void RestrictDirectory(string directory, ILogger log, bool isRoot = false)
    {
        try
        {
            UnixFileMode mode = File.GetUnixFileMode(directory);
            bool isShared = mode.HasFlag(UnixFileMode.StickyBit); // Such as /tmp.
            if ((mode & GroupAndOthers) != UnixFileMode.None && !isShared)
            {
                File.SetUnixFileMode(directory, mode & ~GroupAndOthers);
                LogRestricted(log, directory);
            }
        }
        catch (UnauthorizedAccessException) when (isRoot)
        {
            // A pod cannot become the owner of its volume, and the root holds only the lock file.
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            LogNotRestricted(log, directory, problem.Message);
        }
    }

    [LoggerMessage(1016, LogLevel.Information, "Removed the permissions of other accounts from the data directory {Directory}")]
    private static partial void LogRestricted(ILogger logger, string directory);

    [LoggerMessage(
        1017,
        LogLevel.Warning,
        "Cannot close the data directory {Directory} to other accounts ({Reason}). Make this account its owner, and set its mode to 700")]
    private static partial void LogNotRestricted(ILogger logger, string directory, string reason);
}
