using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Writes a pack sequentially (docs/internals/formats/pack.md). Add batches in partition and offset order, then call <see cref="Finish"/>.
/// Not thread-safe. The caller disposes the file, flushes its directory, and deletes it after any exception.
/// </summary>
internal sealed class PackWriter : IDisposable
{
    private readonly PackOutput _output;
    private readonly PackHeader _header;
    private readonly List<PackRun> _runs = [];
    private readonly List<PackIndexItem> _index = [];
    private bool _isFinished;

    /// <summary>Begins a pack in <paramref name="file"/>, which must be empty.</summary>
    /// <exception cref="ArgumentException">The file is not empty.</exception>
    public PackWriter(IFile file, StoreIdentity store, PackId id, Generation source)
    {
        if (file.Length != 0)
        {
            throw new ArgumentException($"'{file.Path}' has {file.Length} bytes, but a new pack file must be empty.", nameof(file));
        }

        _header = new PackHeader(store, id, source);
        _output = new PackOutput(file, _header);
    }

    /// <summary>
    /// The first offset that the next partition's data covers in this file, including any leading offset gap. Defaults to the base offset
    /// of its first batch.
    /// </summary>
    public Offset? RunFirst { get; set; }

    /// <summary>The file position of the next byte to be added.</summary>
    public long Position => _output.Position;

    /// <summary>
    /// Validates every entry and then adds the batch to the file. Validating first ensures that corrupt data is never stored under a valid
    /// frame checksum.
    /// </summary>
    /// <exception cref="StoreCorruptException">The batch is corrupt.</exception>
    /// <exception cref="InvalidOperationException">The batch is out of order, or the pack is finished.</exception>
    public void Add(PartitionId partition, ReadOnlySpan<byte> batch) => Add(partition, batch, batch);

    /// <summary>
    /// Validates <paramref name="batch"/> and writes <paramref name="stored"/>, which is the same batch or its compressed form.
    /// </summary>
    public void Add(PartitionId partition, ReadOnlySpan<byte> batch, ReadOnlySpan<byte> stored)
    {
        EntryTimestamp min = new(long.MaxValue);
        EntryTimestamp max = new(long.MinValue);
        BatchFault fault = BatchCheck.Verify(batch);
        BatchReader reader = new(batch);
        while (fault == BatchFault.None && reader.MoveNext())
        {
            EntryTimestamp timestamp = reader.Current.Timestamp;
            min = timestamp < min ? timestamp : min;
            max = timestamp > max ? timestamp : max;
        }

        if (fault == BatchFault.None && reader.IsMalformed)
        {
            fault = reader.Header.IsCompressed ? BatchFault.Compressed : BatchFault.BadEntries;
        }

        BatchHeader header = fault == BatchFault.None ? reader.Header : throw Rejected(partition, fault, reader.Header);
        Write(partition, header, stored, batch.Length, min, max);
    }

    /// <summary>Adds an already compressed batch after verifying its CRC. <paramref name="plainBytes"/> is its uncompressed size.</summary>
    public void AddCompressed(PartitionId partition, ReadOnlySpan<byte> batch, int plainBytes)
    {
        BatchFault fault = BatchCheck.Verify(batch);
        _ = BatchHeader.TryRead(batch, out BatchHeader header);
        if (fault != BatchFault.None)
        {
            throw Rejected(partition, fault, header);
        }

        AddChecked(partition, batch, header, plainBytes);
    }

    /// <summary>Adds a batch whose CRC the caller has verified. <paramref name="plainBytes"/> is its uncompressed size.</summary>
    /// <exception cref="InvalidOperationException">The order of partitions or offsets is wrong, or the pack is finished.</exception>
    public void AddChecked(PartitionId partition, ReadOnlySpan<byte> batch, in BatchHeader header, int plainBytes) =>
        Write(partition, header, batch, plainBytes, EarliestOf(header), header.MaxTimestamp);

    /// <summary>
    /// Copies an uncompressed batch from a journal file without an intermediate buffer, and verifies the copy's CRC.
    /// <paramref name="head"/> is the start of the batch, and the rest is at <paramref name="restAt"/>.
    /// </summary>
    /// <exception cref="StoreCorruptException">The batch is corrupt.</exception>
    public void Copy(PartitionId partition, ReadOnlySpan<byte> head, in BatchHeader header, IJournalFile source, long restAt)
    {
        int restBytes = header.TotalBytes - head.Length;
        WriteHead(partition, header, head, restBytes, header.TotalBytes, EarliestOf(header), header.MaxTimestamp);
        if (_output.AddFrom(source, restAt, restBytes, Crc32C.Compute(head[BatchHeader.PrefixBytes..])) != header.Crc)
        {
            throw Rejected(partition, BatchFault.BadCrc, header);
        }

        _output.Align();
    }

    /// <summary>
    /// Adds a corrupt journal record with its old frame, whose checksum is valid only in the journal. Reads of its offsets thus still fail.
    /// </summary>
    public void AddCorrupt(PartitionId partition, ReadOnlySpan<byte> record, OffsetRange offsets, EntryTimestamp latest)
    {
        BatchHeader header = new() { BaseOffset = offsets.From, LastOffsetDelta = (int)offsets.Count - 1, Count = (int)offsets.Count };
        int bytes = record.Length - RecordFrame.Bytes;
        Index(partition, header, bytes, bytes, latest, latest);
        _output.Add(record);
        _output.Align();
    }

    /// <summary>Writes indexes, footer and trailer, and makes the file durable.</summary>
    public PackSummary Finish()
    {
        if (_isFinished)
        {
            throw new InvalidOperationException("The pack is already finished.");
        }

        _isFinished = true;
        return _output.End(_runs, _index);
    }

    /// <summary>Returns the buffer. Does not dispose the file.</summary>
    public void Dispose() => _output.Dispose();

    private static EntryTimestamp EarliestOf(in BatchHeader header) =>
        header.BaseTimestamp <= header.MaxTimestamp ? header.BaseTimestamp : header.MaxTimestamp;

    private StoreCorruptException Rejected(PartitionId partition, BatchFault fault, in BatchHeader header) => new(
        _output.Path,
        _output.Position,
        $"a corrupt batch of partition {partition} in journal generation {_header.Source} cannot be copied to a pack file ({fault})",
        topic: null,
        fault is BatchFault.Truncated or BatchFault.BadMagic ? null : header.BaseOffset);

    private void Write(
        PartitionId partition, in BatchHeader header, ReadOnlySpan<byte> stored, int plainBytes, EntryTimestamp min, EntryTimestamp max)
    {
        WriteHead(partition, header, stored, restBytes: 0, plainBytes, min, max);
        _output.Align();
    }

    /// <summary>Indexes a batch, and writes its frame and all but its last <paramref name="restBytes"/>.</summary>
    private void WriteHead(
        PartitionId partition,
        in BatchHeader header,
        ReadOnlySpan<byte> stored,
        int restBytes,
        int plainBytes,
        EntryTimestamp min,
        EntryTimestamp max)
    {
        Index(partition, header, stored.Length + restBytes, plainBytes, min, max);
        Span<byte> frame = stackalloc byte[RecordFrame.Bytes];
        RecordFrame.Write(frame, stored, RecordKind.Batch, partition, _header.Source, flushedTo: default, _header.Store.Salt, restBytes);
        _output.Add(frame);
        _output.Add(stored);
    }

    private void Index(
        PartitionId partition, in BatchHeader header, int storedBytes, int plainBytes, EntryTimestamp min, EntryTimestamp max)
    {
        if (_isFinished)
        {
            throw new InvalidOperationException("The pack is already finished.");
        }

        if (_runs.Count == 0 || partition > _runs[^1].Partition)
        {
            if (partition == PartitionId.None)
            {
                throw new InvalidOperationException("A batch requires a partition id.");
            }

            Offset first = RunFirst is { } wanted ? Offset.Min(wanted, header.BaseOffset) : header.BaseOffset;
            _runs.Add(new PackRun { Partition = partition, First = first, Position = Position, MinTimestamp = min, MaxTimestamp = max });
        }
        else if (partition < _runs[^1].Partition || header.BaseOffset < _runs[^1].Next)
        {
            throw new InvalidOperationException(
                $"Batch out of order: partition {partition} offset {header.BaseOffset} after partition {_runs[^1].Partition} offset "
                    + $"{_runs[^1].Next}.");
        }

        _runs[^1] = Count(_runs[^1], header, storedBytes, plainBytes, min, max);
    }

    /// <summary>Updates the current partition's sparse index and statistics for the next batch.</summary>
    private PackRun Count(in PackRun run, in BatchHeader batch, int storedBytes, int plainBytes, EntryTimestamp min, EntryTimestamp max)
    {
        bool beginsStretch = run.IndexItems == 0 || Position - _index[^1].Position >= PackIndexItem.StrideBytes;
        if (beginsStretch)
        {
            _index.Add(new PackIndexItem(batch.BaseOffset, Position, max));
        }
        else if (max > _index[^1].MaxTimestamp)
        {
            _index[^1] = _index[^1] with { MaxTimestamp = max };
        }

        return run with
        {
            Next = batch.NextOffset,
            Bytes = run.Bytes + RecordFrame.PaddedBytes(RecordFrame.Bytes + storedBytes),
            PlainBytes = run.PlainBytes + RecordFrame.PaddedBytes(RecordFrame.Bytes + plainBytes),
            Batches = run.Batches + 1,
            Entries = run.Entries + batch.Count,
            MinTimestamp = min < run.MinTimestamp ? min : run.MinTimestamp,
            MaxTimestamp = max > run.MaxTimestamp ? max : run.MaxTimestamp,
            IndexItems = run.IndexItems + (beginsStretch ? 1 : 0),
        };
    }
}

/// <summary>The size, footer CRC and per-partition footer rows of a completely written pack file.</summary>
internal sealed record PackSummary(long FileBytes, uint FooterCrc, IReadOnlyList<PackRun> Runs);
