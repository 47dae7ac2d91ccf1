using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing;

/// <summary>
/// Turns a full journal file into long-term storage without copying its data, by writing a separate index file (an index-only pack). The
/// change takes effect when the journal records that index. If the process crashes earlier, the file remains part of the journal.
/// </summary>
internal sealed class JournalFileRetainer(IFileSystem files, StoreCatalog catalog, PackSet packSet, Flusher flusher, RecentReads reads)
{
    /// <summary>
    /// A full journal file can be kept as long-term storage. While consumers are reading, up to this many bytes of the newest such files
    /// stay in the page cache.
    /// </summary>
    private const int KeptCachedBytes = 256 * 1024 * 1024;

    private readonly Queue<PackReader> _cached = new();

    /// <summary>
    /// Durably writes the index file for a journal file that is kept as long-term storage. The caller must then record the index in the
    /// journal.
    /// </summary>
    /// <exception cref="StorageException">The disk is full or failed. Nothing is left behind.</exception>
    public WrittenPack Write(JournalFile file, (PartitionLog Log, JournalRun Run)[] runs)
    {
        // Flush the data first, because the journal must never reference an index of data that is not durable.
        flusher.FlushFull(file);
        _ = JournalFileName.TryParse(Path.GetFileName(file.File.Path), out int number);
        var header = new PackHeader(packSet.Identity, catalog.TakePack(), file.Generation) { RetainedFile = number };
        (PackPublishedBody body, PackReader reader) =
            packSet.Write(header.Id, header.Source, target => WriteIndexes(target, header, runs), number);
        KeepCached(reader, file.File.Length);
        return new WrittenPack(body, runs, reader);
    }

    /// <summary>
    /// Leaves the most recently archived journal files in the page cache if any partition was read recently, and evicts the others.
    /// Evicting speeds up later writes, because reusing the freed pages is cheaper than allocating new ones.
    /// </summary>
    private void KeepCached(PackReader pack, long fileBytes)
    {
        pack.NotePageCache(isCached: true);
        _cached.Enqueue(pack);
        long bytesMax = reads.Any ? KeptCachedBytes : 0;
        try
        {
            while (_cached.Count * fileBytes > bytesMax && _cached.TryDequeue(out PackReader? oldest))
            {
                oldest.NotePageCache(isCached: false);
                using IFile history = files.Open(oldest.BatchesPath, FileOpening.ExistingReadOnly);
                history.LeaveCache();
            }
        }
        catch (StorageException)
        {
            // Retention or a merge has deleted the file, and its pages went with it.
        }
    }

    private static PackSummary WriteIndexes(IFile target, in PackHeader header, (PartitionLog Log, JournalRun Run)[] runs)
    {
        using var output = new PackOutput(target, header);
        RunBuilder[] described = [.. runs.Select(static held => Describe(held.Log.Id, held.Run))];
        return output.End([.. described.Select(static run => run.Run)], [.. described.SelectMany(static run => run.Index)]);
    }

    private static RunBuilder Describe(PartitionId partition, JournalRun run)
    {
        RunBuilder builder = new(partition, run.First);
        foreach (ref readonly BatchSlot slot in run.Slots)
        {
            builder.Add(new OffsetRange(slot.Base, slot.Next), slot.Position, RecordFrame.PaddedBytes(slot.RecordBytes), slot.MaxTimestamp);
        }

        builder.Entries = builder.Next - run.First - run.Holes;
        return builder;
    }
}
