using Walrus.Storage.Files;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Writes a pack from first to last byte: <see cref="Add(PartitionId, ReadOnlySpan{byte})"/> for every batch in the order of partition and
/// offset, <see cref="Finish"/>. The layout is in docs/formats/pack.md. One thread at a time. After any exception the file is to be deleted: it has no trailer
/// and opens as no pack. The file stays the caller's to dispose; the directory entry is the caller's to flush.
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
            throw new ArgumentException($"'{file.Path}' has {file.Length} bytes; a pack is written into an empty file.", nameof(file));
        }

        _header = new PackHeader(store, id, source);
        _output = new PackOutput(file, _header);
    }

    /// <summary>
    /// From which offset on the run answers that begins with the next batch: where the partition ended before it. Later batches of the run do not look at it,
    /// and without it a run begins with its first entry.
    /// </summary>
    public Offset? RunFirst { get; set; }

    /// <summary>Bytes that were added so far.</summary>
    public long Position => _output.Position;

    /// <summary>Adds a batch. It is checked to the last entry first, so that damage is never dressed up with a fresh frame.</summary>
    /// <exception cref="StoreCorruptException">The bytes are no whole and intact batch. The position is the one that it would have had here.</exception>
    /// <exception cref="InvalidOperationException">The order of partitions or offsets is wrong, or the pack is finished.</exception>
    public void Add(PartitionId partition, ReadOnlySpan<byte> batch) => Add(partition, batch, batch);

    /// <summary>
    /// Adds <paramref name="batch"/>, checked as above, in the form of <paramref name="stored"/>: the same batch, or the compressed one that is
    /// known to inflate to it.
    /// </summary>
    /// <inheritdoc cref="Add(PartitionId, ReadOnlySpan{byte})"/>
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

        BatchHeader header = fault == BatchFault.None ? reader.Header : throw Refused(partition, fault, reader.Header);
        Write(partition, header, stored, batch.Length, min, max);
    }

    /// <summary>Adds a batch that is compressed and was read from a pack. Its checksum is checked, its entries were when they were compressed.</summary>
    /// <param name="partition">Whose.</param>
    /// <param name="batch">The compressed batch.</param>
    /// <param name="plainBytes">What it would have uncompressed.</param>
    /// <inheritdoc cref="Add(PartitionId, ReadOnlySpan{byte})" path="/exception"/>
    public void AddCompressed(PartitionId partition, ReadOnlySpan<byte> batch, int plainBytes)
    {
        BatchFault fault = BatchCheck.Verify(batch);
        _ = BatchHeader.TryRead(batch, out BatchHeader header);
        if (fault != BatchFault.None)
        {
            throw Refused(partition, fault, header);
        }

        AddChecked(partition, batch, header, plainBytes);
    }

    /// <summary>Adds a batch whose checksum the caller has just found right, as it is: its entries were looked at when it came into the store.</summary>
    /// <param name="partition">Whose.</param>
    /// <param name="batch">The batch.</param>
    /// <param name="header">Its header.</param>
    /// <param name="plainBytes">What it has, or would have uncompressed.</param>
    /// <exception cref="InvalidOperationException">The order of partitions or offsets is wrong, or the pack is finished.</exception>
    public void AddChecked(PartitionId partition, ReadOnlySpan<byte> batch, in BatchHeader header, int plainBytes)
    {
        EntryTimestamp first = header.BaseTimestamp <= header.MaxTimestamp ? header.BaseTimestamp : header.MaxTimestamp;
        Write(partition, header, batch, plainBytes, first, header.MaxTimestamp);
    }

    /// <summary>Writes indexes, footer and trailer, and makes the file durable.</summary>
    public PackSummary Finish()
    {
        if (_isFinished)
        {
            throw new InvalidOperationException("The pack is finished.");
        }

        _isFinished = true;
        return _output.End(_runs, _index);
    }

    /// <summary>Returns the buffer. Does not dispose the file.</summary>
    public void Dispose() => _output.Dispose();

    private StoreCorruptException Refused(PartitionId partition, BatchFault fault, in BatchHeader header) => new(
        _output.Path,
        _output.Position,
        $"a batch of partition {partition} from journal generation {_header.Source} cannot be packed ({fault})",
        topic: null,
        fault is BatchFault.Truncated or BatchFault.BadMagic ? null : header.BaseOffset);

    private void Write(
        PartitionId partition, in BatchHeader header, ReadOnlySpan<byte> stored, int plainBytes, EntryTimestamp min, EntryTimestamp max)
    {
        if (_isFinished)
        {
            throw new InvalidOperationException("The pack is finished.");
        }

        if (_runs.Count == 0 || partition > _runs[^1].Partition)
        {
            if (partition == PartitionId.None)
            {
                throw new InvalidOperationException("A batch belongs to a partition.");
            }

            Offset first = RunFirst is { } wanted ? Offset.Min(wanted, header.BaseOffset) : header.BaseOffset;
            _runs.Add(new PackRun { Partition = partition, First = first, Position = Position, MinTimestamp = min, MaxTimestamp = max });
        }
        else if (partition < _runs[^1].Partition || header.BaseOffset < _runs[^1].Next)
        {
            throw new InvalidOperationException(
                $"Batches come in order: partition {partition} offset {header.BaseOffset} after partition {_runs[^1].Partition} offset {_runs[^1].Next}.");
        }

        _runs[^1] = Count(_runs[^1], header, stored.Length, plainBytes, min, max);
        Span<byte> frame = stackalloc byte[RecordFrame.Bytes];
        RecordFrame.Write(frame, stored, RecordKind.Batch, partition, _header.Source, flushedTo: default, _header.Store.Salt);
        _output.Add(frame);
        _output.Add(stored);
        _output.Align();
    }

    /// <summary>The run with the batch that is written next, whose entries' times lie between the two; notes it in the sparse index.</summary>
    private PackRun Count(in PackRun run, in BatchHeader batch, int storedBytes, int plainBytes, EntryTimestamp min, EntryTimestamp max)
    {
        bool beginsStretch = run.IndexItems == 0 || Position - _index[^1].Position >= Limits.PackIndexStrideBytes;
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

/// <summary>A pack that was written and flushed: what the record that publishes it says, and what a reader of it would find.</summary>
/// <param name="FileBytes">The exact length of the file.</param>
/// <param name="FooterCrc">Identifies the content.</param>
/// <param name="Runs">Sorted by partition; empty when no batch was added.</param>
internal sealed record PackSummary(long FileBytes, uint FooterCrc, IReadOnlyList<PackRun> Runs);
