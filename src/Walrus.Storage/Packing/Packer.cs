using System.Diagnostics;
using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Packing;

/// <summary>Rewrites a full journal file as a pack: an immutable file sorted by partition. Verifies every batch.</summary>
internal sealed class Packer(PackEncoding encoding, StoreCatalog catalog, PackSet packSet, StorageMeter meter, StorageLog logger)
{
    /// <summary>
    /// Durably writes a pack (an immutable data file) and opens it. The caller must then record it in the journal. Opening comes first
    /// because a failure after the pack is recorded could cause a duplicate pack. <paramref name="rest"/> is called after each chunk is
    /// written, and may block.
    /// </summary>
    /// <exception cref="StorageException">The disk is full or failed. Nothing is left behind.</exception>
    public WrittenPack Write(JournalFile file, (PartitionLog Log, JournalRun Run)[] runs, Action rest)
    {
        try
        {
            return Write(file, runs, rest, expectsCorruption: false);
        }
        catch (StoreCorruptException)
        {
            // A large batch is verified only after it was copied, so the file must be written again.
            return Write(file, runs, rest, expectsCorruption: true);
        }
    }

    /// <summary>Returns each partition's batches in <paramref name="file"/>, ordered by partition id.</summary>
    public static IEnumerable<(PartitionLog Log, JournalRun Run)> RunsIn(JournalFile file, StoreCatalog catalog) =>
        from log in catalog.Partitions
        let run = log.Index.Layout.FindRun(file)
        where run is not null
        orderby log.Id.Value
        select (log, run);

    private WrittenPack Write(JournalFile file, (PartitionLog Log, JournalRun Run)[] runs, Action rest, bool expectsCorruption)
    {
        using Activity? activity = meter.Activities.Pack();
        try
        {
            PackId id = catalog.TakePack();
            (PackPublishedBody body, PackReader reader) =
                packSet.Write(id, file.Generation, target => WriteFile(target, id, file, runs, rest, expectsCorruption));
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

    private PackSummary WriteFile(
        IFile target, PackId id, JournalFile source, (PartitionLog Log, JournalRun Run)[] runs, Action rest, bool expectsCorruption)
    {
        using PackWriter writer = new(target, packSet.Identity, id, source.Generation);
        using PackBatchWriter feed = new(writer, encoding);
        using RecordBuffer room = new();
        long restAt = PackOutput.WriteBytes;
        foreach ((PartitionLog log, JournalRun run) in runs)
        {
            feed.Begin(log.Id, run.First);
            foreach (BatchSlot slot in run.Slots)
            {
                bool isCopied = expectsCorruption ? TryCopyCorrupt(feed, room, source, slot, log) : TryCopyLarge(feed, source, slot, log);
                if (!isCopied)
                {
                    feed.Add(ReadBatch(room, source, slot, log));
                }

                if (writer.Position >= restAt)
                {
                    restAt = writer.Position + PackOutput.WriteBytes;
                    rest();
                }
            }
        }

        feed.Flush();
        return writer.Finish();
    }

    /// <summary>Saves one copy of a batch that is too large to be merged.</summary>
    private bool TryCopyLarge(PackBatchWriter feed, JournalFile source, in BatchSlot slot, PartitionLog log)
    {
        if (slot.IsCut || slot.RecordBytes - RecordFrame.Bytes <= PackEncoding.JoinedPlainBytesMax)
        {
            return false;
        }

        Span<byte> head = stackalloc byte[RecordFrame.Bytes + BatchHeader.Bytes];
        source.File.Read(slot.Position, head);
        CheckFrame(head, source, slot, log);
        return feed.TryCopy(head[RecordFrame.Bytes..], source.File, slot.Position + head.Length);
    }

    /// <summary>Copies a corrupt record as it is. Failing instead would stop the whole store for one batch.</summary>
    private bool TryCopyCorrupt(PackBatchWriter feed, RecordBuffer room, JournalFile source, in BatchSlot slot, PartitionLog log)
    {
        Span<byte> record = room.Reserve(slot.RecordBytes);
        source.File.Read(slot.Position, record);
        if (HasValidFrame(record, source, slot, log) && BatchCheck.Verify(record[RecordFrame.Bytes..]) == BatchFault.None)
        {
            return false;
        }

        logger.BatchCorrupt(Corrupt(source, slot, log));
        feed.AddCorrupt(record, new OffsetRange(slot.Base, slot.Next), slot.MaxTimestamp);
        return true;
    }

    private ReadOnlySpan<byte> ReadBatch(RecordBuffer room, JournalFile source, BatchSlot slot, PartitionLog log)
    {
        Span<byte> record = room.Reserve(slot.RecordBytes);
        source.File.Read(slot.Position, record);
        CheckFrame(record, source, slot, log);
        ReadOnlySpan<byte> batch = record[RecordFrame.Bytes..];

        // Drop the removed entries of a partly truncated batch, because the next batch reuses their offsets.
        return slot.IsCut && BatchCheck.VerifyHeader(batch, out BatchHeader header) == BatchFault.None
            ? encoding.Before(batch, header, slot.Next, new BatchLocation(source.File.Path, slot.Position, log.Topic))
            : batch;
    }

    private void CheckFrame(ReadOnlySpan<byte> head, JournalFile source, in BatchSlot slot, PartitionLog log)
    {
        if (!HasValidFrame(head, source, slot, log))
        {
            throw Corrupt(source, slot, log);
        }
    }

    private bool HasValidFrame(ReadOnlySpan<byte> head, JournalFile source, in BatchSlot slot, PartitionLog log) =>
        RecordFrame.TryPeek(head, source.Generation, packSet.Identity.Salt.At(slot.Position), slot.RecordBytes, out FrameHeader frame)
            == FrameCheck.Good
        && frame.Partition == log.Id;

    private static StoreCorruptException Corrupt(JournalFile source, in BatchSlot slot, PartitionLog log) =>
        new(source.File.Path, slot.Position, "a record does not match its checksum", log.Topic, slot.Base);
}

/// <summary>A pack (an immutable data file) that is written and open, but not yet recorded in the journal.</summary>
internal sealed record WrittenPack(PackPublishedBody Body, (PartitionLog Log, JournalRun Run)[] Runs, PackReader Reader)
{
    /// <summary>True if the new file holds only an index, and the record batches stay in the journal file.</summary>
    public bool IsIndexOnly => Reader.IsIndexOnly;
}
