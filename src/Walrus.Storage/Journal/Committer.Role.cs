namespace Walrus.Storage.Journal;

/// <content>Lends the role to a caller that writes directly, without the queue.</content>
internal sealed partial class Committer
{
    private static readonly TimeSpan RolePatience = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan OpenBatchLookInterval = TimeSpan.FromMilliseconds(1);

    private Action? _closeBatch;

    /// <summary>Counts how often a batch was left open and how often one was closed, so it is odd while one is open.</summary>
    private volatile int _batchTurns;

    /// <summary>False for good once the engine has stopped or failed.</summary>
    public bool MayWrite => !_isStopped && _health.Failure is null;

    /// <summary>
    /// Takes the role for a write without a queue; <see cref="ReturnRole"/> follows. False when another thread holds it for longer than a moment, or anything
    /// waits: a caller's earlier appends may be among it, and nothing may overtake them. False for good once the engine has stopped or failed.
    /// </summary>
    /// <remarks>
    /// The caller sleeps for that moment, because with more threads than cores the holder is often not running. Once one caller queues, all do until the queue
    /// runs empty, and each pays two changes of threads. A group may take long, so no caller waits for one.
    /// </remarks>
    public bool TryTakeRole()
    {
        if (_hasQueued || _isGroupRunning || !_role.TryEnter(RolePatience))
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

    /// <summary>Gives back what <see cref="TryTakeRole"/> took.</summary>
    public void ReturnRole() => _role.Exit();

    /// <summary>The role is given back with a batch open at the journal's end. <paramref name="close"/> is called before anything else is written.</summary>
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
    /// On return the batch that was open at the call is closed. Never waits for a group or for the disk: every holder of the role closes the batch before it
    /// does either, and then the role is not needed any more.
    /// </summary>
    public void AwaitClosedBatch()
    {
        for (int turn = _batchTurns; turn % 2 != 0 && turn == _batchTurns && !_role.IsHeldByCurrentThread;)
        {
            if (_role.TryEnter(OpenBatchLookInterval))
            {
                CloseBatch();
                _role.Exit();
            }
        }
    }
}
