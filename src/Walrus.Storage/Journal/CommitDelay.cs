namespace Walrus.Storage.Journal;

/// <summary>
/// Decides how long the committer waits for the callers it has just answered before it begins the next group. Callers that append again at once would otherwise
/// split into two halves, each waiting for the other's flush: twice as many flushes for the same entries. The idea is PostgreSQL's commit_delay, without a time
/// to configure: waiting ends when no more callers arrive, or when another flush would have taken no longer, as with callers that arrive at their own pace.
/// </summary>
internal sealed class CommitDelay
{
    private long _target;
    private long _seen;
    private TimeSpan _patience;
    private int _looksInVain;
    private int _groupsToSkip;
    private int _skipNext = 1;
    private bool _hasGrown;

    /// <summary>
    /// After a group of <paramref name="waiters"/> callers, <paramref name="groupBytes"/> of it flushed for them, which took
    /// <paramref name="groupTime"/>, while <paramref name="stagedBytes"/> are staged for the next: true when it is worth waiting, with
    /// <see cref="ShouldWait"/> before each look.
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

        // Half of all there are: while they are flushed the other half comes back, and neither the disk nor the processors wait for long.
        _target = (stagedBytes + groupBytes) / 2;
        _seen = stagedBytes;
        _patience = groupTime;
        _looksInVain = 0;
        _hasGrown = false;
        return true;
    }

    /// <summary>
    /// Whether another look at the staged bytes is worth it, after having <paramref name="waited"/>. When it was in vain altogether, the next groups go
    /// without.
    /// </summary>
    public bool ShouldWait(long stagedBytes, TimeSpan waited)
    {
        if (stagedBytes >= _target)
        {
            _skipNext = 1;
            return false;
        }

        if (waited >= _patience)
        {
            return EndLate();
        }

        if (stagedBytes > _seen)
        {
            _seen = stagedBytes;
            _hasGrown = true;
            _looksInVain = 0;
            return true;
        }

        return ++_looksInVain < Limits.GatherLooksMax || EndLate();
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
