using Walrus.Storage.Files;
using Walrus.Storage.Inspection;
using Walrus.Storage.Recovery;
using Walrus.Storage.Repair;

namespace Walrus.Storage;

/// <summary>Saves what can be believed of a damaged store into a new one.</summary>
public static class StoreRepairs
{
    /// <summary>
    /// Reads everything intact in <see cref="RepairOptions.Directory"/> and writes a new store with the entries at their original offsets, byte for byte.
    /// Blocks while it copies. On return the new store is durable and has been verified. The damaged store is not changed, and cannot be opened meanwhile.
    /// </summary>
    /// <param name="options">What and where to.</param>
    /// <param name="time">The clock for the new files' headers.</param>
    /// <param name="cancellationToken">Ends the repair; what was written is removed.</param>
    /// <exception cref="ArgumentException">The target is not empty, or lies inside of the damaged store.</exception>
    /// <exception cref="DirectoryInUseException">An engine has one of the two open.</exception>
    /// <exception cref="NotAStoreException">There is no store to repair.</exception>
    /// <exception cref="RepairFailedException">Nothing can be believed, or the new store did not come out whole.</exception>
    /// <exception cref="StorageException">The disk is full or failed.</exception>
    public static RepairReport Repair(RepairOptions options, TimeProvider time, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentException.ThrowIfNullOrWhiteSpace(options.To);
        using StoreUse use = StoreUse.TakeUnused(new StoreFolders(Path.GetFullPath(options.Directory)).Lock);
        var files = new OsFileSystem(JournalBackend.Positioned);
        return new StoreRepair(files, options, EngineOpener.DrawIdentity, time).Run(cancellationToken);
    }
}

/// <summary>A repair failed: the damaged store is unchanged, and the partly written new one was removed.</summary>
public sealed class RepairFailedException(string reason) : StorageException(reason);
