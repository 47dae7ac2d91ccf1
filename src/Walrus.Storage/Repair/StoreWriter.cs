using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Recovery;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Repair;

/// <summary>
/// Writes a new store as packs (immutable data files) plus one cleanly closed journal file. The journal file gets its final name last, so
/// an incomplete store cannot be opened.
/// </summary>
internal sealed class StoreWriter(
    IFileSystem files, StoreFolders folders, StoreIdentity identity, FormatLevel level, BatchDecompressor decompressor) : IDisposable
{
    /// <summary>Target size of each data file (pack) written when a corrupt store is repaired.</summary>
    public const long RepairPackBytes = 256L * 1024 * 1024;

    private readonly List<PackPublishedBody> _packs = [];
    private readonly List<string> _made = [];
    private PackWriter? _pack;
    private IFile? _file;
    private long _packBytes;
    private Offset _next;
    private bool _isBegun;

    /// <summary>Bytes of batches written.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of the pack that is being written, or is begun next.</summary>
    private PackId NextPack => new((ulong)_packs.Count + 1);

    /// <summary>Starts the next partition at offset <paramref name="start"/>.</summary>
    public void Begin(Offset start)
    {
        _next = start;
        _isBegun = false;
    }

    /// <summary>
    /// Adds a batch, leaving out entries that were already added and entries at or after offset <paramref name="to"/>. Call in partition
    /// and offset order.
    /// </summary>
    public void Add(PartitionId partition, ReadOnlySpan<byte> batch, Offset to)
    {
        _ = BatchHeader.TryRead(batch, out BatchHeader header);
        bool overlaps = _isBegun && header.BaseOffset < _next;
        if (!overlaps && header.NextOffset <= to)
        {
            Add(partition, batch);
            return;
        }

        using RecordBuffer records = new();
        if (header.IsCompressed && decompressor.TryDecompress(batch, header, records) == DecompressFault.None)
        {
            batch = records.FirstBatch;
        }

        // An unparsable batch is skipped here, and verification then fails the repair.
        if (BatchSlicer.TrySlice(batch, overlaps ? _next : header.BaseOffset, to) is { } slice)
        {
            Add(partition, slice);
        }
    }

    private void Add(PartitionId partition, ReadOnlySpan<byte> batch)
    {
        if (_packBytes >= RepairPackBytes)
        {
            EndPack();
        }

        _pack ??= BeginPack();
        _ = BatchHeader.TryRead(batch, out BatchHeader header);
        _pack.RunFirst = _next;
        _next = header.NextOffset;
        _isBegun = true;
        if (header.IsCompressed)
        {
            _pack.AddCompressed(partition, batch, decompressor.ClaimedBytes(batch, header));
        }
        else
        {
            _pack.Add(partition, batch);
        }

        _packBytes += batch.Length;
        Bytes += batch.Length;
    }

    /// <summary>Finishes the last data file and writes the journal file. The new store is durable on return.</summary>
    public void Finish(RepairPlan plan, long journalFileBytes, EntryTimestamp now)
    {
        EndPack();
        files.FlushDirectory(folders.Packs);
        WriteJournal(plan, journalFileBytes, now);
    }

    /// <summary>Removes the output of a failed repair, on a best-effort basis.</summary>
    public void Undo()
    {
        Dispose();
        _made.ForEach(files.DeleteLeftover);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _pack?.Dispose();
        _file?.Dispose();
        _pack = null;
        _file = null;
    }

    private PackWriter BeginPack()
    {
        string path = Path.Combine(folders.Packs, PackFile.Name(NextPack));
        _made.Add(path);
        _file = files.Open(path, FileOpening.NewOutput);
        return new PackWriter(_file, identity, NextPack, GenerationOf(NextPack));
    }

    private void EndPack()
    {
        if (_pack is null)
        {
            return;
        }

        PackSummary summary = _pack.Finish();
        _packs.Add(new PackPublishedBody(NextPack, GenerationOf(NextPack), summary.FileBytes, summary.FooterCrc));
        Dispose();
        _packBytes = 0;
    }

    /// <summary>
    /// Returns the journal sequence number to record as the source of a pack file. Each pack gets its own, and the new journal file gets
    /// the next one.
    /// </summary>
    private static Generation GenerationOf(PackId pack) => new(pack.Value);

    private void WriteJournal(RepairPlan plan, long fileBytes, EntryTimestamp now)
    {
        Generation generation = GenerationOf(NextPack);
        var checkpoint = new Checkpoint(plan.NextPartition, NextPack, plan.Values, _packs, plan.Topics);
        IReadOnlyList<byte[]> records = CheckpointWriter.Records(checkpoint.Items(), generation, flushedTo: default, identity.Salt);
        long checkpointBytes = records.Sum(record => (long)record.Length);
        while (checkpointBytes > fileBytes / StoreCatalog.CheckpointShareOfFile && fileBytes < LogOptions.JournalFileBytesMax)
        {
            fileBytes = Math.Min(fileBytes * 2, LogOptions.JournalFileBytesMax);
        }

        if (checkpointBytes > fileBytes / 2)
        {
            throw new CheckpointTooLargeException(checkpointBytes, fileBytes / 2);
        }

        string path = Path.Combine(folders.Journal, JournalFileName.Of(0));
        string unfinished = path + JournalFileName.UnfinishedSuffix;
        _made.Add(unfinished);
        using (IFile file = files.Open(unfinished, FileOpening.New))
        {
            file.Allocate(fileBytes);
            byte[] block = new byte[JournalFileHeader.Bytes];
            new JournalFileHeader(identity, generation, fileBytes, OldestLive: generation, Previous: default, now) { Level = level }
                .Write(block);
            file.Write(0, block);
            int at = JournalFileHeader.Bytes;
            foreach (byte[] record in records)
            {
                file.Write(at, record);
                at += record.Length;
            }

            byte[] closed = new byte[RecordFrame.Bytes];
            RecordFrame.Write(closed, RecordKind.Closed, default, generation, flushedTo: default, identity.Salt.At(at));
            file.Write(at, closed);
            file.Flush();
        }

        _made.Add(path);
        files.Rename(unfinished, path);
        files.FlushDirectory(folders.Journal);
    }
}
