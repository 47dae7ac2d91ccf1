namespace Walrus.Storage;

/// <summary>
/// A flush failed. This is final: the kernel may have dropped the pages and report success next time
/// (https://wiki.postgresql.org/wiki/Fsync_Errors), so the engine never retries. Reopen it, which runs recovery.
/// </summary>
public sealed class FlushFailedException(string path, string reason, Exception? inner = null)
    : StorageException($"Flushing '{path}' failed: {reason}. Check the disk, and reopen the engine if it is read-only.", inner)
{
    /// <summary>The file whose flush failed.</summary>
    public string Path { get; } = path;
}
