using Walrus.Storage.Files;
using Walrus.Storage.Inspection;
using Walrus.Storage.Recovery;

namespace Walrus.Storage;

/// <summary>
/// Inspects a store's contents and integrity without opening or modifying it. Also works on a store that is in use. Intended for tools and
/// tests.
/// </summary>
internal static class StoreInspections
{
    /// <summary>
    /// Inspects the store. Reads the journal, and also every batch in the archived data files if <see cref="InspectionOptions.Verify"/> is
    /// set. Blocks until done. Corruption is reported in the result, not thrown.
    /// </summary>
    /// <exception cref="NotAStoreException">There is no store, or one of a later format version.</exception>
    /// <exception cref="StorageException">The directory cannot be read.</exception>
    public static StoreInspection Inspect(InspectionOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        SharedStoreLock use = SharedStoreLock.Take(new StoreFolders(Path.GetFullPath(options.Directory)).Lock);
        use.Dispose(); // The lock only detects a running engine. Holding it would keep an engine from opening the store.
        return new StoreInspector(SystemFiles(), options).Run(use.IsInUse, use.HolderProcessId, cancellationToken);
    }

    /// <summary>
    /// Enumerates all valid batches, first those in packs (immutable data files) and then those in the journal. Skips corrupt data. A batch
    /// that is stored in both places is returned twice.
    /// </summary>
    /// <exception cref="StorageException">See <see cref="Inspect"/>.</exception>
    public static IEnumerable<BatchInspection> Batches(InspectionOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var folders = new StoreFolders(Path.GetFullPath(options.Directory));
        return new BatchListing(SystemFiles(), folders, options.Topic).Run(cancellationToken);
    }

    /// <summary>
    /// Enumerates all intact entries, one batch at a time, ordered by topic, partition and offset. A jump in the offsets means that entries
    /// are missing. Intact entries after a torn write are included. Reads the store twice. No engine can open the store until the
    /// enumeration ends.
    /// </summary>
    /// <param name="directory">The store's directory. It is not modified.</param>
    /// <param name="topics">The topics to read, in order. Unknown topics are skipped. Null reads all topics, ordered by name.</param>
    /// <param name="cancellationToken">Ends the enumeration.</param>
    /// <exception cref="DirectoryInUseException">An engine has the store open. Read through that engine instead.</exception>
    /// <exception cref="StorageException">See <see cref="Inspect"/>.</exception>
    public static IEnumerable<FoundEntries> Entries(
        string directory, IReadOnlyList<TopicName>? topics, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(directory);
        return Read(new StoreFolders(Path.GetFullPath(directory)), topics, cancellationToken);
    }

    private static IEnumerable<FoundEntries> Read(StoreFolders folders, IReadOnlyList<TopicName>? topics, CancellationToken cancellation)
    {
        using SharedStoreLock use = SharedStoreLock.TakeUnused(folders.Lock);
        foreach (FoundEntries found in new EntryListing(SystemFiles(), folders, topics).Run(cancellation))
        {
            yield return found;
        }
    }

    private static OsFileSystem SystemFiles() => new(JournalBackend.Positioned);
}
