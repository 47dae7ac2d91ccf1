using Walrus.Storage.Format;

namespace Walrus.Storage.Journal;

/// <summary>
/// A queued change with one waiter that awaits its result: creating a topic, sealing a segment, publishing a pack, a flush. Rare, so it allocates.
/// </summary>
internal abstract class JournalCommand<T> : StagedWork
{
    private readonly TaskCompletionSource<T> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private StorageException? _refusal;

    /// <summary>The outcome, once written and (if asked) flushed.</summary>
    public Task<T> Done => _done.Task;

    /// <summary>A command is flushed before it completes, whatever the fsync schedule, unless it says otherwise.</summary>
    public override bool NeedsFlush => true;

    /// <inheritdoc/>
    public override int Waiters => 1;

    /// <summary>What <see cref="Done"/> completes with.</summary>
    protected abstract T Outcome { get; }

    /// <summary>Whether the command's record stands in the journal.</summary>
    protected bool IsWritten { get; private set; }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (IsWritten)
        {
            AfterCommit();
        }

        _ = _refusal is null ? _done.TrySetResult(Outcome) : _done.TrySetException(_refusal);
    }

    /// <inheritdoc/>
    public override void Fail(StorageException cause) => _ = _done.TrySetException(cause);

    /// <summary>The record is as durable as it has to be, and the caller does not know yet. Not called when no record was written.</summary>
    protected virtual void AfterCommit()
    {
    }

    /// <summary>
    /// Ends the command without a record, for a mistake of its caller that shows when its turn comes. True, as the result of <see cref="StagedWork.TryWrite"/>.
    /// </summary>
    protected bool Refuse(StorageException reason)
    {
        _refusal = reason;
        return true;
    }

    /// <summary>Makes room for the command's record; false when the journal has none now. A command that frees space may use the reserve for that.</summary>
    protected bool TryReserve(JournalWriter writer, int bodyBytes) =>
        writer.TryReserve(RecordFrame.Bytes + bodyBytes, FreesSpace ? JournalReserve.Freeing : JournalReserve.None);

    /// <summary>Writes the command's record; false when the journal has no room now, which cannot be after <see cref="TryReserve"/>.</summary>
    protected bool TryAppend<TBody>(JournalWriter writer, RecordKind kind, PartitionId partition, in TBody body)
        where TBody : struct, IRecordBody<TBody>
    {
        if (TryReserve(writer, body.Bytes))
        {
            writer.AppendControl(kind, partition, body);
            IsWritten = true;
        }

        return IsWritten;
    }
}

/// <summary>A command that is only its write, which is false while the journal has no room.</summary>
internal sealed class JournalCommand(Func<JournalWriter, bool> write, bool isAwaited = true) : JournalCommand<bool>
{
    /// <inheritdoc/>
    public override bool NeedsFlush => isAwaited;

    /// <inheritdoc/>
    public override int Waiters => isAwaited ? 1 : 0;

    /// <inheritdoc/>
    protected override bool Outcome => true;

    /// <summary>Writes nothing: all that was staged before it is durable when it completes.</summary>
    public static JournalCommand Flush() => new(static _ => true);

    /// <summary>Records how far a flush beside the appends got, as evidence for recovery. Itself not flushed.</summary>
    public static JournalCommand FlushMark() => new(
        static writer =>
        {
            writer.AppendFlushMark();
            return true;
        },
        isAwaited: false);

    /// <summary>Raises the store's format level, which takes the next file of the ring.</summary>
    public static JournalCommand RaiseLevel(FormatLevel level) => new(writer => writer.TryRaise(level));

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer) => write(writer);
}
