using System.Buffers;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>
/// Batches that were checked and wait to be stored as they are, each as a record of its own: all in one journal file, or none when they do not
/// go on where the log ends. Owns a pooled buffer with the records but for their frames, which need their place.
/// </summary>
internal sealed class ReplicaAppendWork(StagedBatch.Services services) : PooledAppend<ReplicaAppendResult>(services)
{
    private PartitionLog? _log;
    private byte[] _records = [];
    private int _bytes;
    private Offset _expected;
    private Offset _next;
    private ReplicaOrigin _origin;
    private ReplicaAppendResult _result;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        PartitionIndex index = _log!.Index;
        _result = new ReplicaAppendResult(ReplicaAppendOutcome.WrongOffset, index.Next, Durability.Kernel);
        Span<byte> first = _records.AsSpan(RecordFrame.Bytes);
        Offset expected = _expected;
        if (index.IsDeleted || index.Next != expected || !BatchHeader.TryRead(first, out BatchHeader header)
            || header.BaseOffset < expected || (header.BaseOffset > expected && (!_origin.MayLeaveOut || writer.Level < StoreLevels.Holes)))
        {
            return true;
        }

        TimeMarks times = Services.Times;
        IReadOnlyList<StoredAge>? ages = _origin.Ages is { Count: > 0 } given ? given : null;
        if (ages is not null && _bytes + (ages.Count * TimeMarks.RecordBytes) > writer.RecordBytesMax)
        {
            ages = [ages[^1] with { From = expected }]; // All look as young as the youngest.
        }

        int timeBytes = ages is not null ? ages.Count * TimeMarks.RecordBytes : times.BytesDue(index);
        if (!writer.TryReserve(_bytes + timeBytes))
        {
            return false;
        }

        if (ages is null && timeBytes > 0)
        {
            times.Mark(writer, index, header.BaseOffset);
        }

        for (int i = 0; i < ages?.Count && ages[i].From < _next; i++)
        {
            times.Mark(writer, index, Offset.Max(ages[i].From, header.BaseOffset), ages[i].Age);
        }

        for (int at = 0; at < _bytes;)
        {
            at += Write(writer, index, _records.AsSpan(at));
        }

        _result = new ReplicaAppendResult(ReplicaAppendOutcome.Appended, index.Next, Durability.Kernel);
        return true;
    }

    /// <inheritdoc/>
    public override void Publish()
    {
        if (_result.Outcome == ReplicaAppendOutcome.Appended)
        {
            _log!.Index.Publish();
            Services.Flusher.Touch(_log.Index);
        }
    }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (_log!.Index.IsDeleted && _result.Outcome == ReplicaAppendOutcome.WrongOffset)
        {
            Fail(new TopicDeletedException(_log.Topic));
        }
        else
        {
            Succeed(_result with { Reached = reached });
        }
    }

    private int Write(JournalWriter writer, PartitionIndex index, Span<byte> from)
    {
        _ = BatchHeader.TryRead(from[RecordFrame.Bytes..], out BatchHeader header);
        Span<byte> record = from[..(RecordFrame.Bytes + header.TotalBytes)];
        RecordFrame.Write(record, RecordKind.Batch, index.Partition, writer.Current.Generation, writer.FlushedTo, writer.SaltHere);
        JournalFile file = writer.Current;
        int at = writer.Append(record);
        index.Add(file, new BatchSlot(header.BaseOffset, header.Span, at, record.Length, header.MaxTimestamp), header.Span - header.Count);
        Services.Flusher.CountBytes(record.Length);
        Services.Meter.Appended(header.Count, record.Length);
        return RecordFrame.PaddedBytes(record.Length);
    }

    /// <summary>Copies the batches, which were checked, with room for a frame before each: <paramref name="recordBytes"/> in all, which the budget has granted.</summary>
    public void Take(PartitionLog log, Offset expected, ReadOnlySpan<byte> batches, int recordBytes, in ReplicaOrigin origin)
    {
        _origin = origin;
        _log = log;
        _expected = expected;
        _records = ArrayPool<byte>.Shared.Rent(recordBytes);
        _bytes = 0;
        while (!batches.IsEmpty)
        {
            _ = BatchHeader.TryRead(batches, out BatchHeader header);
            batches[..header.TotalBytes].CopyTo(_records.AsSpan(_bytes + RecordFrame.Bytes));
            _bytes += RecordFrame.PaddedBytes(RecordFrame.Bytes + header.TotalBytes);
            batches = batches[header.TotalBytes..];
            _next = header.NextOffset;
        }
    }

    protected override void Release()
    {
        ArrayPool<byte>.Shared.Return(_records);
        Services.Budget.Return(_bytes);
        _records = [];
        _log = null;
    }

    protected override void Recycle() => _ = Services.Replicas.Keep(this);
}
