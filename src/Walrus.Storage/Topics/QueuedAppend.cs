using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>The base class of pooled append work items for one partition.</summary>
internal abstract class QueuedAppend(EngineContext context) : StagedWork
{
    private PartitionLog? _log;

    /// <inheritdoc/>
    public override bool NeedsFlush => context.FlushesEach;

    protected EngineContext Context => context;

    protected PartitionLog Log => _log!;

    /// <summary>True once a batch is written to the journal.</summary>
    protected bool IsWritten { get; private set; }

    /// <summary>The bytes that this append counts against the commit queue's size limit (<see cref="StagingBudget"/>).</summary>
    protected int BudgetBytes { get; set; }

    /// <summary>The producer and first sequence number of the append, if it has them.</summary>
    protected virtual ProducerStamp? Producer => null;

    /// <summary>The error of an append that <see cref="IsRejected"/> has rejected.</summary>
    protected StorageException? Rejection { get; private set; }

    /// <inheritdoc/>
    public override void Publish()
    {
        if (IsWritten)
        {
            Log.Index.Publish();
            context.Flusher.Touch(Log.Index);
        }
    }

    /// <summary>Initializes this pooled instance.</summary>
    protected void Begin(PartitionLog log, int budgetBytes) => (_log, BudgetBytes, IsWritten, Rejection) = (log, budgetBytes, false, null);

    /// <summary>True if the append must fail with <see cref="Rejection"/> instead of being written.</summary>
    protected bool IsRejected(Offset? expectedEnd = null)
    {
        Rejection = Log.Index.IsDeleted ? new TopicDeletedException(Log.Topic)
            : Producer is { } producer ? Log.FailedSequences?.Check(producer)
            : null;
        Rejection ??= expectedEnd is { } end && end != Log.Index.Next ? new UnexpectedLogEndException(end, Log.Index.Next) : null;
        return Rejection is not null;
    }

    /// <summary>Records a failure after which the engine keeps accepting appends. Call before <see cref="Release"/>.</summary>
    protected void RecordFailure(StorageException cause)
    {
        if (cause.IsTransient && Producer is { } producer)
        {
            Log.FailedSequences?.Add(producer, cause);
        }
    }

    /// <summary>Releases this append's commit queue capacity and other resources before the object is reused.</summary>
    protected virtual void Release()
    {
        context.Budget.Return(BudgetBytes);
        _log = null;
    }

    /// <summary>
    /// Ensures that the journal has space for an append, or returns false if it is full. About once a second, also writes the current time,
    /// which time-based retention needs.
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
    /// Writes the first of <paramref name="batches"/> to the journal, adds it to the partition's index and returns its size. The caller
    /// must have ensured that it fits.
    /// </summary>
    protected int Store(JournalWriter writer, ReadOnlySpan<byte> batches)
    {
        Invariant.Holds(BatchHeader.TryRead(batches, out BatchHeader header), "a queued batch must have a valid header");
        ReadOnlySpan<byte> batch = batches[..header.TotalBytes];
        context.Flusher.AwaitBound();
        JournalFile file = writer.Current;
        Span<byte> frame = stackalloc byte[RecordFrame.Bytes];
        RecordFrame.Write(frame, batch, RecordKind.Batch, Log.Id, file.Generation, writer.FlushedTo, writer.NextChecksumSeed);
        var slot = new BatchSlot(
            header.BaseOffset, header.Span, writer.Append(frame, batch), frame.Length + batch.Length, header.MaxTimestamp);
        Log.Index.Add(file, slot, header.Span - header.Count);
        context.Flusher.CountBytes(slot.RecordBytes);
        context.Meter.Appended(header.Count, slot.RecordBytes);
        IsWritten = true;
        return batch.Length;
    }
}
