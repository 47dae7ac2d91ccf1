using System.Runtime.InteropServices;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>Appends a validated batch without re-encoding it. Assigns the base offset at write time.</summary>
internal sealed class BatchAppendCommand(EngineContext context) : PooledAppend<AppendResult>(context)
{
    private ReadyBatch _batch;
    private Offset _first;

    /// <inheritdoc/>
    protected override ProducerStamp? Producer => _batch.Producer;

    /// <summary>
    /// Initializes the append. The caller has already reserved <paramref name="recordBytes"/> in the commit queue. Copies the batch unless
    /// its memory is reference-counted.
    /// </summary>
    public void Take(PartitionLog log, in ReadyBatch batch, int recordBytes)
    {
        Begin(log, recordBytes);
        batch.Memory?.Hold();
        _batch = batch.Memory is null ? batch.In(Copy(batch.Bytes.Span)) : batch;
    }

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (IsRejected(_batch.ExpectedEnd))
        {
            return true;
        }

        _first = Log.Index.Next + _batch.Gap;
        if (TryReserve(writer, BudgetBytes, _first))
        {
            Span<byte> batch = MemoryMarshal.AsMemory(_batch.Bytes).Span;
            BatchHeader.WriteBaseOffset(batch, _first);
            _ = Store(writer, batch);
        }

        return IsWritten;
    }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (IsWritten)
        {
            Succeed(new AppendResult(_first, _batch.Count, reached));
        }
        else
        {
            Fail(Rejection!);
        }
    }

    protected override void Release()
    {
        _batch.Memory?.LetGo();
        _batch = default;
        base.Release();
    }

    protected override void Recycle() => _ = Context.FreeReadyAppends.Keep(this);
}
