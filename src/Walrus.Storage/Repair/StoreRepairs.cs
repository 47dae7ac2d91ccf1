using Walrus.Storage.Files;
using Walrus.Storage.Inspection;
using Walrus.Storage.Recovery;
using Walrus.Storage.Repair;

namespace Walrus.Storage;

/// <summary>Salvages the valid data of a corrupt store into a new store.</summary>
internal static class StoreRepairs
{
    /// <summary>
    /// Copies all valid entries to a new store at their original offsets. Blocks until the new store is durable and verified. The source is
    /// locked but not modified.
    /// </summary>
    /// <param name="options">The source and target directories.</param>
    /// <param name="time">The clock for new file headers.</param>
    /// <param name="cancellationToken">Aborts the repair and removes its output.</param>
    /// <exception cref="ArgumentException">The target is not empty, or lies inside of the corrupt store.</exception>
    /// <exception cref="DirectoryInUseException">The source or target is in use.</exception>
    /// <exception cref="NotAStoreException">There is no store to repair.</exception>
    /// <exception cref="RepairFailedException">Nothing is salvageable, or the new store failed verification.</exception>
    /// <exception cref="StorageException">The disk is full or failed.</exception>
    public static RepairReport Repair(RepairOptions options, TimeProvider time, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentException.ThrowIfNullOrWhiteSpace(options.To);
        using SharedStoreLock use = SharedStoreLock.TakeUnused(new StoreFolders(Path.GetFullPath(options.Directory)).Lock);
        var files = new OsFileSystem(JournalBackend.Positioned);
        return new StoreRepair(files, options, EngineOpener.CreateStoreIdentity, time).Run(cancellationToken);
    }
}

/// <summary>A repair failed: the corrupt store is unchanged, and the partly written new one was removed.</summary>
internal sealed class RepairFailedException(string reason) : StorageException(reason);
