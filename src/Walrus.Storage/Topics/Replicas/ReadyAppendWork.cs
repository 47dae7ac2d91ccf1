using System.Runtime.InteropServices;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>
/// A ready batch that waits to be stored where the log ends when its turn comes. It goes to the journal from the memory that it lies in.
/// </summary>
internal sealed class ReadyAppendWork(EngineContext context) : PooledAppend<AppendResult>(context)
{
    private ReadyBatch _batch;
    private Offset _first;

    /// <summary>
    /// Takes a batch of <paramref name="recordBytes"/> as a padded record, which the budget has granted. Copies it unless its memory is reference-counted.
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
        if (Log.Index.IsDeleted)
        {
            return true;
        }

        _first = Log.Index.Next;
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
            Fail(new TopicDeletedException(Log.Topic));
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
