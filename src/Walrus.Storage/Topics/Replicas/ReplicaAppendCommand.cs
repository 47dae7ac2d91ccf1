using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Topics.Times;

namespace Walrus.Storage.Topics.Replicas;

/// <summary>
/// Appends validated batches from another replica unchanged, all to one journal file. Writes nothing unless the batches continue exactly at
/// the log end offset.
/// </summary>
internal sealed class ReplicaAppendCommand(EngineContext context) : PooledAppend<ReplicaAppendResult>(context)
{
    private ReadOnlyMemory<byte> _batches;
    private Offset _expected;
    private ReplicaOrigin _origin;
    private Offset _end;

    /// <summary>
    /// Initializes the append with a copy of the batches. The caller has already reserved <paramref name="recordBytes"/> in the commit
    /// queue.
    /// </summary>
    public void Take(PartitionLog log, Offset expected, ReadOnlySpan<byte> batches, int recordBytes, in ReplicaOrigin origin)
    {
        Begin(log, recordBytes);
        _batches = Copy(batches);
        _expected = expected;
        _origin = origin;
    }

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        ReadOnlySpan<byte> rest = _batches.Span;
        _end = Log.Index.Next;
        if (Log.Index.IsDeleted || _end != _expected || !BatchHeader.TryRead(rest, out BatchHeader header)
            || header.BaseOffset < _expected
            || (header.BaseOffset > _expected && (!_origin.MayLeaveOut || writer.Level < StoreLevels.Holes)))
        {
            return true;
        }

        if (!(_origin.Ages is { Count: > 0 } ages
            ? TryReserve(writer, ages, header.BaseOffset)
            : TryReserve(writer, BudgetBytes, header.BaseOffset)))
        {
            return false;
        }

        while (!rest.IsEmpty)
        {
            rest = rest[Store(writer, rest)..];
        }

        _end = Log.Index.Next;
        return true;
    }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (Log.Index.IsDeleted && !IsWritten)
        {
            Fail(new TopicDeletedException(Log.Topic));
        }
        else
        {
            Succeed(new ReplicaAppendResult(IsWritten ? ReplicaAppendOutcome.Appended : ReplicaAppendOutcome.WrongOffset, _end, reached));
        }
    }

    protected override void Release()
    {
        _batches = default;
        base.Release();
    }

    protected override void Recycle() => _ = Context.FreeReplicaAppends.Keep(this);

    /// <summary>Reserves journal space and records the source replica's append times.</summary>
    private bool TryReserve(JournalWriter writer, IReadOnlyList<StoredAge> ages, Offset first)
    {
        if (BudgetBytes + (ages.Count * AppendTimeRecorder.RecordBytes) > writer.RecordBytesMax)
        {
            ages = [ages[^1] with { From = _expected }]; // Too many ages to fit in the journal. Use the youngest for all entries.
        }

        bool hasRoom = writer.TryReserve(BudgetBytes + (ages.Count * AppendTimeRecorder.RecordBytes));
        Offset next = RecordBatches.NextOf(_batches.Span);
        for (int i = 0; hasRoom && i < ages.Count && ages[i].From < next; i++)
        {
            Context.Times.Mark(writer, Log.Index, Offset.Max(ages[i].From, first), ages[i].Age);
        }

        return hasRoom;
    }
}
