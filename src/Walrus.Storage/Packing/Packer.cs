using System.Diagnostics;
using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing;

/// <summary>
/// Writes the entries of one full journal file into a pack, sorted by partition. Checks every
/// batch on the way: damage found here is reported, not copied.
/// </summary>
internal sealed class Packer(PackEncoding encoding, StoreCatalog catalog, PackSet shelf, StorageMeter meter)
{
    /// <summary>
    /// Writes the pack of <paramref name="file"/>, durable with its directory entry but not yet published, and opens it, so that nothing can go
    /// wrong any more once it is published: a second pack for the same file would make the store contradict itself.
    /// </summary>
    /// <param name="file">A full one.</param>
    /// <param name="runs">What it holds (<see cref="RunsIn"/>), at least one.</param>
    /// <param name="rest">Called after each piece of <see cref="Limits.PackWriteBytes"/>; may take its time.</param>
    /// <exception cref="StorageException">The disk is full or failed, or the journal file is damaged. Nothing is left behind.</exception>
    public WrittenPack Write(JournalFile file, (PartitionLog Log, JournalRun Run)[] runs, Action rest)
    {
        using Activity? activity = meter.Activities.Pack();
        try
        {
            PackId id = catalog.TakePack();
            (PackPublishedBody body, PackReader reader) = shelf.Write(id, file.Generation, target => WriteFile(target, id, file, runs, rest));
            _ = activity?.SetTag("walrus.pack.bytes", body.FileBytes);
            meter.Packed(body.FileBytes, reader.Runs.Sum(run => run.PlainBytes));
            return new WrittenPack(body, runs, reader);
        }
        catch (StorageException fault)
        {
            _ = activity?.SetStatus(ActivityStatusCode.Error, fault.Message);
            throw;
        }
    }

    /// <summary>What the partitions have in <paramref name="file"/>, in the order of packs.</summary>
    public static IEnumerable<(PartitionLog Log, JournalRun Run)> RunsIn(JournalFile file, StoreCatalog catalog) =>
        from log in catalog.Partitions
        let run = log.Index.Layout.FindRun(file)
        where run is not null
        orderby log.Id.Value
        select (log, run);

    private PackSummary WriteFile(IFile target, PackId id, JournalFile source, (PartitionLog Log, JournalRun Run)[] runs, Action rest)
    {
        using PackWriter writer = new(target, shelf.Identity, id, source.Generation);
        using PackBatchWriter feed = new(writer, encoding);
        using RecordBuffer room = new();
        long restAt = Limits.PackWriteBytes;
        foreach ((PartitionLog log, JournalRun run) in runs)
        {
            feed.Begin(log.Id, run.First);
            foreach (BatchSlot slot in run.Slots)
            {
                Span<byte> record = room.Reserve(slot.RecordBytes);
                source.File.Read(slot.Position, record);
                CheckFrame(record, source, slot, log);
                ReadOnlySpan<byte> batch = record[RecordFrame.Bytes..];
                if (slot.IsCut && BatchCheck.VerifyHeader(batch, out BatchHeader header) == BatchFault.None)
                {
                    // Packs hold no entry that was cut before they were written: the next batch holds those offsets anew.
                    batch = encoding.Before(batch, header, slot.Next, new PackedPlace(source.File.Path, slot.Position, log.Topic));
                }

                feed.Add(batch);
                if (writer.Position >= restAt)
                {
                    restAt = writer.Position + Limits.PackWriteBytes;
                    rest();
                }
            }
        }

        feed.Flush();
        return writer.Finish();
    }

    private void CheckFrame(ReadOnlySpan<byte> record, JournalFile source, in BatchSlot slot, PartitionLog log)
    {
        if (RecordFrame.TryRead(record, source.Generation, shelf.Identity.Salt.At(slot.Position), record.Length, out FrameHeader frame) != FrameCheck.Good
            || frame.Partition != log.Id)
        {
            throw new StoreCorruptException(source.File.Path, slot.Position, "a record does not match its checksum", log.Topic, slot.Base);
        }
    }
}

/// <summary>A pack that is on disk, open, and waits to be published.</summary>
internal sealed record WrittenPack(PackPublishedBody Body, (PartitionLog Log, JournalRun Run)[] Runs, PackReader Reader)
{
    /// <summary>The journal file stays as it is, and the pack has only its indexes.</summary>
    public bool IsKept => Reader.IsKept;
}
