namespace Walrus.Storage;

/// <summary>
/// A flush (fsync) failed. The engine never retries it, because the kernel may have dropped the unwritten pages and would then report a
/// false success (https://wiki.postgresql.org/wiki/Fsync_Errors). Reopen the engine, which runs recovery.
/// </summary>
public sealed class FlushFailedException(string path, string reason, Exception? inner = null)
    : StorageException($"Flushing '{path}' failed: {reason}. Check the disk, and reopen the engine if it is read-only.", inner)
{
    /// <summary>The file whose flush failed.</summary>
    public string Path { get; } = path;
}
