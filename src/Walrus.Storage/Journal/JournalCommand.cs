namespace Walrus.Storage.Journal;

/// <summary>A queued change with one waiter that awaits its result: creating a topic, sealing a segment, publishing a pack, a flush. Rare, so it allocates.</summary>
internal abstract class JournalCommand<T> : StagedWork
{
    private readonly TaskCompletionSource<T> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The outcome, once written and (if asked) flushed.</summary>
    public Task<T> Done => _done.Task;

    /// <summary>A command is flushed before it completes, whatever the fsync schedule, unless it says otherwise.</summary>
    public override bool NeedsFlush => true;

    /// <inheritdoc/>
    public override int Waiters => 1;

    /// <summary>What <see cref="Done"/> completes with.</summary>
    protected abstract T Outcome { get; }

    /// <summary>The caller's mistake, found when the work's turn came: set instead of writing anything.</summary>
    protected StorageException? Refusal { get; set; }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (Refusal is { } refusal)
        {
            _ = _done.TrySetException(refusal);
        }
        else
        {
            _ = _done.TrySetResult(Outcome);
        }
    }

    /// <inheritdoc/>
    public override void Fail(StorageException cause) => _ = _done.TrySetException(cause);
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
