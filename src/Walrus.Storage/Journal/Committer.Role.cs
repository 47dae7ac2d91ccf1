namespace Walrus.Storage.Journal;

/// <content>
/// The journal write lock, called the "role" in identifiers. A caller that takes this lock can write to the journal without going through
/// the commit queue.
/// </content>
internal sealed partial class Committer
{
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan OpenBatchPollInterval = TimeSpan.FromMilliseconds(1);

    private Action? _closeBatch;

    /// <summary>
    /// Incremented when a batch that later appends can join is opened or closed. The value is odd while such a batch is open.
    /// </summary>
    private volatile int _batchTurns;

    /// <summary>True while the journal accepts writes. Permanently false once the engine has stopped or failed.</summary>
    public bool MayWrite => !_isStopped && _health.Failure is null;

    /// <summary>
    /// Takes the journal write lock for a write that bypasses the commit queue. Release the lock with <see cref="ReturnRole"/>. Returns
    /// false if work is queued (to preserve the order of writes), a group commit is running, or the engine has stopped.
    /// </summary>
    /// <remarks>
    /// Waits briefly for the lock, because once one caller falls back to the queue, all other callers must queue behind it.
    /// </remarks>
    public bool TryTakeRole()
    {
        if (_hasQueued || _isGroupRunning || !_role.TryEnter(LockTimeout))
        {
            return false;
        }

        if (_hasQueued || _isGroupRunning || _pending.Count > 0 || !MayWrite)
        {
            _role.Exit();
            return false;
        }

        return true;
    }

    public void ReturnRole() => _role.Exit();

    /// <summary>
    /// Lets later appends join the current record batch after the journal write lock is released. <paramref name="close"/> finishes the
    /// batch before any other write.
    /// </summary>
    public void LeaveOpen(Action close)
    {
        _closeBatch = close;
        _batchTurns++;
    }

    /// <summary>
    /// Finishes the record batch that was left open for further appends, if there is one. Requires the journal write lock. An error fails
    /// the engine.
    /// </summary>
    public void CloseBatch()
    {
        if (_closeBatch is not { } close)
        {
            return;
        }

        _closeBatch = null;
        try
        {
            close();
        }
        catch (Exception fault)
        {
            _ = Fail(fault);
        }

        _batchTurns++;
    }

    /// <summary>
    /// Finishes any record batch that was left open for further appends, or waits for another thread to do so. Never waits for a flush,
    /// because a holder of the journal write lock finishes that batch first.
    /// </summary>
    public void AwaitClosedBatch()
    {
        for (int turn = _batchTurns; turn % 2 != 0 && turn == _batchTurns && !_role.IsHeldByCurrentThread;)
        {
            if (_role.TryEnter(OpenBatchPollInterval))
            {
                CloseBatch();
                _role.Exit();
            }
        }
    }
}
