namespace Walrus.Storage.Journal;

/// <summary>
/// An adaptive group commit delay, like PostgreSQL's commit_delay. Gives writers that were just acknowledged time to join the next flush.
/// Ends when writers stop arriving, or after the duration of the previous commit.
/// </summary>
internal sealed class CommitDelay
{
    private long _target;
    private long _seen;
    private TimeSpan _timeout;
    private int _idlePolls;
    private int _groupsToSkip;
    private int _skipNext = 1;
    private bool _hasGrown;

    /// <summary>
    /// Decides from the previous group commit whether to delay the next one, so that more writers can join it. If true, poll
    /// <see cref="ShouldWait"/>.
    /// </summary>
    public bool Begin(int waiters, long groupBytes, TimeSpan groupTime, long stagedBytes)
    {
        if (waiters < Limits.GatherWaitersMin || groupBytes == 0)
        {
            return false;
        }

        if (_groupsToSkip > 0)
        {
            _groupsToSkip--;
            return false;
        }

        // Wait for half of the load, so that one half is flushed while the other half prepares its next appends.
        _target = (stagedBytes + groupBytes) / 2;
        _seen = stagedBytes;
        _timeout = groupTime;
        _idlePolls = 0;
        _hasGrown = false;
        return true;
    }

    /// <summary>True to keep waiting. If no writers arrived, the delay is skipped for the next groups.</summary>
    public bool ShouldWait(long stagedBytes, TimeSpan waited)
    {
        if (stagedBytes >= _target)
        {
            _skipNext = 1;
            return false;
        }

        if (waited >= _timeout)
        {
            return EndLate();
        }

        if (stagedBytes > _seen)
        {
            _seen = stagedBytes;
            _hasGrown = true;
            _idlePolls = 0;
            return true;
        }

        return ++_idlePolls < Limits.GatherLooksMax || EndLate();
    }

    private bool EndLate()
    {
        if (_hasGrown)
        {
            _skipNext = 1;
        }
        else
        {
            _groupsToSkip = _skipNext;
            _skipNext = Math.Min(_skipNext * 2, Limits.GatherGroupsSkippedMax);
        }

        return false;
    }
}
