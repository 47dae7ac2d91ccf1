namespace Walrus.Storage;

/// <summary>
/// The store's metadata checkpoint is too large for the configured journal file size. The checkpoint lists every topic, cursor, sealed
/// segment and data file, and may use only a fraction of each journal file. Open the store with a larger
/// <see cref="LogOptions.JournalFileBytes"/>.
/// </summary>
public sealed class CheckpointTooLargeException(long bytes, long max)
    : StorageException(
        $"The store's metadata checkpoint needs {bytes} bytes, but the limit is {max}. Open the store with larger journal files.");
