namespace Walrus.Cluster.Replication;

/// <summary>
/// Detects records that have waited longer than <paramref name="max"/> for an ack quorum. It samples offsets periodically, which avoids a
/// timer per append. Not thread-safe.
/// </summary>
internal sealed class CommitTimeoutTracker(TimeSpan max)
{
    /// <summary>Interval between follower timeout checks when idle.</summary>
    public static readonly TimeSpan ReplicationRestInterval = TimeSpan.FromMilliseconds(500);

    private Offset _mark;
    private Offset _committed;
    private TimeSpan _lookedAt;
    private TimeSpan _waited;
    private TimeSpan _stood;

    /// <summary>True if the high watermark has not advanced at all for the timeout while records were pending.</summary>
    public bool IsStandstill => _stood >= max;

    /// <summary>Takes a sample. Returns true while a record older than the timeout is uncommitted.</summary>
    public bool IsOver(Offset committed, Offset written, TimeSpan now)
    {
        // Cap the elapsed time, so that a pause of this process is not mistaken for slow followers.
        TimeSpan passed = now - _lookedAt < ReplicationRestInterval ? now - _lookedAt : ReplicationRestInterval;
        _waited += passed;
        _stood = committed > _committed || committed >= written ? TimeSpan.Zero : _stood + passed;
        _committed = committed;
        _lookedAt = now;
        if (committed >= _mark)
        {
            _mark = written;
            _waited = TimeSpan.Zero;
        }

        return _waited >= max;
    }
}
