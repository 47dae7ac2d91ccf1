using System.Buffers;
using System.Runtime.InteropServices;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>
/// A ready batch that waits to be stored where the log ends when its turn comes. It goes to the journal from the memory that it lies in.
/// </summary>
internal sealed class ReadyAppendWork(StagedBatch.Services services) : PooledAppend<AppendResult>(services)
{
    private PartitionLog? _log;
    private ReadyBatch _batch;
    private byte[] _copy = [];
    private int _recordBytes;
    private Offset? _first;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        PartitionIndex index = _log!.Index;
        if (index.IsDeleted)
        {
            return true;
        }

        int timeBytes = Services.Times.BytesDue(index);
        if (!writer.TryReserve(_recordBytes + timeBytes))
        {
            return false;
        }

        Offset first = index.Next;
        if (timeBytes > 0)
        {
            Services.Times.Mark(writer, index, first);
        }

        Span<byte> batch = MemoryMarshal.AsMemory(_batch.Bytes).Span;
        BatchHeader.WriteBaseOffset(batch, first);
        Span<byte> frame = stackalloc byte[RecordFrame.Bytes];
        RecordFrame.Write(frame, batch, RecordKind.Batch, index.Partition, writer.Current.Generation, writer.FlushedTo, writer.SaltHere);
        JournalFile file = writer.Current;
        int at = writer.Append(frame, batch);
        int bytes = frame.Length + batch.Length;
        index.Add(file, new BatchSlot(first, _batch.Span, at, bytes, _batch.MaxTimestamp), _batch.Span - _batch.Count);
        Services.Flusher.CountBytes(bytes);
        Services.Meter.Appended(_batch.Count, bytes);
        _first = first;
        return true;
    }

    /// <inheritdoc/>
    public override void Publish()
    {
        if (_first is not null)
        {
            _log!.Index.Publish();
            Services.Flusher.Touch(_log.Index);
        }
    }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (_first is { } first)
        {
            Succeed(new AppendResult(first, _batch.Count, reached));
        }
        else
        {
            Fail(new TopicDeletedException(_log!.Topic));
        }
    }

    /// <summary>Takes a batch of <paramref name="recordBytes"/> as a padded record, which the budget has granted. Copies it unless its memory is reference-counted.</summary>
    public void Take(PartitionLog log, in ReadyBatch batch, int recordBytes)
    {
        _log = log;
        _batch = batch;
        _recordBytes = recordBytes;
        _first = null;
        if (batch.Memory is { } memory)
        {
            memory.Hold();
            return;
        }

        _copy = ArrayPool<byte>.Shared.Rent(batch.Bytes.Length);
        batch.Bytes.CopyTo(_copy);
        _batch = batch.In(_copy.AsMemory(0, batch.Bytes.Length));
    }

    protected override void Release()
    {
        _batch.Memory?.LetGo();
        PooledBytes.Return(ref _copy);
        Services.Budget.Return(_recordBytes);
        _batch = default;
        _log = null;
    }

    protected override void Recycle() => _ = Services.Ready.Keep(this);
}
