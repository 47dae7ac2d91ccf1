namespace Walrus.Storage.Journal;

/// <content>The committer role is the journal's write lock. Callers can take it to bypass the queue.</content>
internal sealed partial class Committer
{
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan OpenBatchPollInterval = TimeSpan.FromMilliseconds(1);

    private Action? _closeBatch;

    /// <summary>Incremented when a batch is opened or closed. Odd while one is open.</summary>
    private volatile int _batchTurns;

    /// <summary>Permanently false once the engine has stopped or failed.</summary>
    public bool MayWrite => !_isStopped && _health.Failure is null;

    /// <summary>
    /// Takes the journal write lock for a direct write; release it with <see cref="ReturnRole"/>. Fails if work is queued (to preserve
    /// order), a group is running, or the engine has stopped.
    /// </summary>
    /// <remarks>Waits briefly for the lock, because one caller that falls back to the queue forces all others onto it.</remarks>
    public bool TryTakeRole()
    {
        if (_hasQueued || _isGroupRunning || !_role.TryEnter(LockTimeout))
        {
            return false;
        }

        if (_hasQueued || _pending.Count > 0 || !MayWrite)
        {
            _role.Exit();
            return false;
        }

        return true;
    }

    public void ReturnRole() => _role.Exit();

    /// <summary>Leaves a batch open after the write lock is released. <paramref name="close"/> runs before the next write.</summary>
    public void LeaveOpen(Action close)
    {
        _closeBatch = close;
        _batchTurns++;
    }

    /// <summary>Closes the open batch, if there is one. Under the role. A fault fails the engine.</summary>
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
    /// Ensures that the currently open batch is closed. Never waits for disk I/O, because lock holders close the batch first.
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
