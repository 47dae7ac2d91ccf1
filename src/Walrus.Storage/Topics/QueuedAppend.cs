using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>Batches of one partition that wait for the committer, and how they become part of its log. Reused.</summary>
internal abstract class QueuedAppend(EngineContext context) : StagedWork
{
    private PartitionLog? _log;

    /// <inheritdoc/>
    public override bool NeedsFlush => context.FlushesEach;

    protected EngineContext Context => context;

    protected PartitionLog Log => _log!;

    /// <summary>Whether a batch stands in the journal.</summary>
    protected bool IsWritten { get; private set; }

    /// <summary>What the callers took of the <see cref="StagingBudget"/>.</summary>
    protected int BudgetBytes { get; set; }

    /// <inheritdoc/>
    public override void Publish()
    {
        if (IsWritten)
        {
            Log.Index.Publish();
            context.Flusher.Touch(Log.Index);
        }
    }

    /// <summary>Begins a use.</summary>
    protected void Begin(PartitionLog log, int budgetBytes) => (_log, BudgetBytes, IsWritten) = (log, budgetBytes, false);

    /// <summary>Ends a use: returns the budget, and what else it holds.</summary>
    protected virtual void Release()
    {
        context.Budget.Return(BudgetBytes);
        _log = null;
    }

    /// <summary>
    /// Makes room for records of batches that begin at <paramref name="first"/>, and records when they are stored if that is due. False when the journal has no
    /// room now.
    /// </summary>
    protected bool TryReserve(JournalWriter writer, int recordBytes, Offset first)
    {
        int timeBytes = context.Times.BytesDue(Log.Index);
        bool hasRoom = writer.TryReserve(recordBytes + timeBytes);
        if (hasRoom && timeBytes > 0)
        {
            context.Times.Mark(writer, Log.Index, first);
        }

        return hasRoom;
    }

    /// <summary>
    /// Writes the finished batch at the start of <paramref name="batches"/>, for which there is room, and adds it to the partition's index. Returns its bytes.
    /// </summary>
    protected int Store(JournalWriter writer, ReadOnlySpan<byte> batches)
    {
        Invariant.Holds(BatchHeader.TryRead(batches, out BatchHeader header), "a queued batch has a header");
        ReadOnlySpan<byte> batch = batches[..header.TotalBytes];
        context.Flusher.AwaitBound();
        JournalFile file = writer.Current;
        Span<byte> frame = stackalloc byte[RecordFrame.Bytes];
        RecordFrame.Write(frame, batch, RecordKind.Batch, Log.Id, file.Generation, writer.FlushedTo, writer.SaltHere);
        var slot = new BatchSlot(header.BaseOffset, header.Span, writer.Append(frame, batch), frame.Length + batch.Length, header.MaxTimestamp);
        Log.Index.Add(file, slot, header.Span - header.Count);
        context.Flusher.CountBytes(slot.RecordBytes);
        context.Meter.Appended(header.Count, slot.RecordBytes);
        IsWritten = true;
        return batch.Length;
    }
}
