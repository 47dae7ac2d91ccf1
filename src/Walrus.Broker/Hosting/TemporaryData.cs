namespace Walrus.Broker.Hosting;

/// <summary>Cleans up after embedded brokers that have no configured data directory.</summary>
internal static class TemporaryData
{
    /// <summary>Deletes the directory. Files that another program keeps open stay behind, because that must not fail a test.</summary>
    public static void Delete(DirectoryInfo? directory)
    {
        try
        {
            SharingRetry.Change(() => directory?.Delete(recursive: true));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The directory is already deleted, or is left to the system's cleanup of temporary files.
        }
    }
}
