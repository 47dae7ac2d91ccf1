using Walrus.Storage.Format;

namespace Walrus.Storage.Journal;

/// <summary>
/// A queued journal operation whose result one caller awaits, such as creating a topic or flushing. Not pooled, because such operations are
/// rare.
/// </summary>
internal abstract class JournalCommand<T> : StagedWork
{
    private readonly TaskCompletionSource<T> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private StorageException? _rejection;

    /// <summary>Completes with the command's result once its journal record is written and, if the command requires it, flushed.</summary>
    public Task<T> Done => _done.Task;

    /// <summary>By default, commands are flushed regardless of the fsync schedule.</summary>
    public override bool NeedsFlush => true;

    /// <inheritdoc/>
    public override int Waiters => 1;

    protected abstract T Outcome { get; }

    /// <summary>True once the command's record is written.</summary>
    protected bool IsWritten { get; private set; }

    /// <inheritdoc/>
    public override void Complete(Durability reached)
    {
        if (IsWritten)
        {
            AfterCommit();
        }

        if (_rejection is null)
        {
            _ = _done.TrySetResult(Outcome);
        }
        else
        {
            _ = _done.TrySetException(_rejection);
        }
    }

    /// <inheritdoc/>
    public override void Fail(StorageException cause) => _ = _done.TrySetException(cause);

    /// <summary>Runs after the record is committed and before the caller is notified. Skipped if no record was written.</summary>
    protected virtual void AfterCommit()
    {
    }

    /// <summary>Rejects the command without writing a record. Returns true so that the committer dequeues it.</summary>
    protected bool Reject(StorageException reason)
    {
        _rejection = reason;
        return true;
    }

    /// <summary>
    /// Makes space for the command's record, or returns false if the journal is full. Commands that delete data may use the space set aside
    /// for them at the end of each journal file.
    /// </summary>
    protected bool TryReserve(JournalWriter writer, int bodyBytes) =>
        writer.TryReserve(RecordFrame.Bytes + bodyBytes, FreesSpace ? JournalReserve.Freeing : JournalReserve.None);

    /// <summary>Writes the record, or returns false if the journal is full. Always succeeds after <see cref="TryReserve"/>.</summary>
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

/// <summary>
/// A journal command whose records are written by a delegate. The delegate returns false if the journal is full, and is then retried.
/// </summary>
internal sealed class JournalCommand(Func<JournalWriter, bool> write, bool isAwaited = true) : JournalCommand<bool>
{
    /// <inheritdoc/>
    public override bool NeedsFlush => isAwaited;

    /// <inheritdoc/>
    public override int Waiters => isAwaited ? 1 : 0;

    /// <inheritdoc/>
    protected override bool Outcome => true;

    /// <summary>Creates a command that writes nothing and completes when all work queued before it is durable.</summary>
    public static JournalCommand Flush() => new(static _ => true);

    /// <summary>
    /// Creates a command that records how far the journal has been flushed, so that recovery can tell corruption from a torn write. That
    /// record is not itself flushed.
    /// </summary>
    public static JournalCommand FlushMark() => new(
        static writer =>
        {
            writer.AppendFlushMark();
            return true;
        },
        isAwaited: false);

    /// <summary>
    /// Creates a command that upgrades the store's on-disk format version. It starts a new journal file, because the version is stored in
    /// the file header.
    /// </summary>
    public static JournalCommand RaiseLevel(FormatLevel level) => new(writer => writer.TryRaise(level));

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer) => write(writer);
}
