namespace Walrus.Storage.Journal;

/// <summary>
/// An adaptive group commit delay, like PostgreSQL's commit_delay. Gives writers that were just acknowledged time to join the next flush.
/// The delay ends when writers stop arriving, and lasts no longer than the previous commit took.
/// </summary>
internal sealed class CommitDelay
{
    /// <summary>
    /// The minimum number of writers in a group commit for which the next commit is briefly delayed, so that those writers can share a
    /// flush again.
    /// </summary>
    public const int GatherWaitersMin = 8;

    /// <summary>How many times a delayed group commit polls without seeing a new writer before it proceeds (about 100 µs).</summary>
    public const int GatherLooksMax = 100;

    /// <summary>
    /// The maximum number of group commits that run without waiting for more writers, after such waits repeatedly gained none.
    /// </summary>
    public const int GatherGroupsSkippedMax = 64;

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
        if (waiters < GatherWaitersMin || groupBytes == 0)
        {
            return false;
        }

        if (_groupsToSkip > 0)
        {
            _groupsToSkip--;
            return false;
        }

        // The load is the previous group's bytes plus the queued bytes. Wait until half of it is queued, so that half of the writers
        // prepare their next appends while the other half's appends are flushed.
        _target = (stagedBytes + groupBytes) / 2;
        _seen = stagedBytes;
        _timeout = groupTime;
        _idlePolls = 0;
        _hasGrown = false;
        return true;
    }

    /// <summary>
    /// Returns true if the commit delay should continue. If a delay ends without any new writer, the next group commits are not delayed.
    /// </summary>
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

        return ++_idlePolls < GatherLooksMax || EndLate();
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
            _skipNext = Math.Min(_skipNext * 2, GatherGroupsSkippedMax);
        }

        return false;
    }
}
