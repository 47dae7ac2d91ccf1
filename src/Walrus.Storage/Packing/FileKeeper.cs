using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing;

/// <summary>
/// Makes history of a full journal file without writing its entries again: the file is made durable, and a pack that has only the indexes of its runs is
/// written beside it. Publishing that pack is the one step that turns the file from journal into history; before it, a crash leaves a journal file like any
/// other and an index that no record names.
/// </summary>
internal sealed class FileKeeper(IFileSystem files, StoreCatalog catalog, PackSet shelf, Flusher flusher, RecentReads reads)
{
    private readonly Queue<string> _cached = new();

    /// <summary>Writes the indexes of <paramref name="file"/>, durable with their directory entry but not yet published.</summary>
    /// <exception cref="StorageException">The disk is full or failed. Nothing is left behind.</exception>
    public WrittenPack Write(JournalFile file, (PartitionLog Log, JournalRun Run)[] runs)
    {
        // First of all: the record that publishes the pack must never reach the disk before what the pack stands for.
        flusher.FlushFull(file);
        KeepCached(file);
        _ = JournalFileName.TryParse(Path.GetFileName(file.File.Path), out int number);
        var header = new PackHeader(shelf.Identity, catalog.TakePack(), file.Generation) { KeptFile = number };
        (PackPublishedBody body, PackReader reader) = shelf.Write(header.Id, header.Source, target => WriteIndexes(target, header, runs));
        return new WrittenPack(body, runs, reader);
    }

    /// <summary>
    /// The newest kept files stay in the page cache, for followers and consumers that are a little behind. Older ones leave it, and all do while there is no
    /// reader, because the kernel gives their pages to the next file more cheaply than fresh ones.
    /// </summary>
    private void KeepCached(JournalFile file)
    {
        _cached.Enqueue(file.File.Path);
        long bytesMax = reads.Any ? Limits.KeptCachedBytes : 0;
        try
        {
            while (_cached.Count * file.File.Length > bytesMax && _cached.TryDequeue(out string? oldest))
            {
                using IFile history = files.Open(oldest, FileOpening.ExistingReadOnly);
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
        List<PackIndexItem> index = [];
        List<PackRun> rows = [.. runs.Select(held => Describe(held.Log.Id, held.Run, index))];
        return output.End(rows, index);
    }

    /// <summary>The row of a run. Adds to the index an item for each stretch of batches that lie side by side, several for a long one.</summary>
    private static PackRun Describe(PartitionId partition, JournalRun run, List<PackIndexItem> index)
    {
        ReadOnlySpan<BatchSlot> slots = run.Slots;
        int itemsBefore = index.Count;
        long bytes = 0;
        EntryTimestamp min = slots[0].MaxTimestamp;
        EntryTimestamp max = min;
        foreach (ref readonly BatchSlot slot in slots)
        {
            int padded = RecordFrame.PaddedBytes(slot.RecordBytes);
            bytes += padded;
            min = slot.MaxTimestamp < min ? slot.MaxTimestamp : min;
            max = slot.MaxTimestamp > max ? slot.MaxTimestamp : max;
            if (index.Count > itemsBefore && index[^1].End == slot.Position && index[^1].Bytes < Limits.PackIndexStrideBytes)
            {
                PackIndexItem item = index[^1];
                index[^1] = item with { Bytes = item.Bytes + (uint)padded, MaxTimestamp = slot.MaxTimestamp > item.MaxTimestamp ? slot.MaxTimestamp : item.MaxTimestamp };
            }
            else
            {
                index.Add(new PackIndexItem(slot.Base, slot.Position, slot.MaxTimestamp) { Bytes = (uint)padded });
            }
        }

        long position = slots[0].Position;
        Offset next = slots[^1].Next;
        int items = index.Count - itemsBefore;
        return new PackRun(
            partition, run.First, next, position, bytes, PlainBytes: bytes, slots.Length, next - run.First - run.Holes, min, max, IndexPosition: 0, items, IndexCrc: 0)
        {
            Between = (uint)(index[^1].End - position - bytes),
        };
    }
}
