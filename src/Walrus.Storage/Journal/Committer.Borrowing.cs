namespace Walrus.Storage.Journal;

/// <content>
/// Commits a small group on the thread that submitted it, when that thread has nothing else to do. The write and the flush are separate
/// steps, so that the thread can replicate the records in between. The next holder of the journal write lock completes the commit.
/// </content>
internal sealed partial class Committer
{
    /// <summary>A larger group goes to the commit thread, so that its submitter can receive the next request during the write.</summary>
    private const int BorrowedBytesMax = 64 * 1024;

    private readonly Action _step;

    private bool IsLoadLight =>
        _lastWaiters < CommitDelay.GatherWaitersMin && Budget.Bytes <= BorrowedBytesMax && !_isStarved && !_stopping;

    private bool TryBorrowCaller() => IsLoadLight && !_isGroupRunning && _worker.TryBorrowCaller(_step);

    private void Step()
    {
        if (!_role.TryEnter())
        {
            _worker.Wake();
            return;
        }

        bool awaitsFlush = false;
        try
        {
            if (!_isGroupRunning && !_isStopped && HasWork())
            {
                BeginGroup();
                awaitsFlush = _groupState == GroupState.AwaitsFlush;
            }

            if (_isGroupRunning && !awaitsFlush)
            {
                EndGroup();
            }
        }
        finally
        {
            _role.Exit();
        }

        if (awaitsFlush ? !_worker.TryBorrowCaller(_step) : HasWork() || _stopping)
        {
            _worker.Wake();
        }
    }
}
