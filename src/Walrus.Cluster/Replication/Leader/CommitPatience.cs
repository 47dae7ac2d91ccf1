namespace Walrus.Cluster.Replication;

/// <summary>
/// Tells when entries of an open segment have waited for too long for an ack quorum, from a look now and then: a time for each entry would cost every append.
/// Pure; not thread-safe.
/// </summary>
/// <param name="max">How long an entry may wait, give or take the time between two looks.</param>
internal sealed class CommitPatience(TimeSpan max)
{
    private Offset _mark;
    private Offset _committed;
    private TimeSpan _lookedAt;
    private TimeSpan _waited;
    private TimeSpan _stood;

    /// <summary>True when nothing at all was committed for that long, though there was something to commit: followers that are only slow get on.</summary>
    public bool IsStandstill => _stood >= max;

    /// <summary>True while something that was written <c>max</c> ago is not committed yet.</summary>
    /// <param name="committed">Past the last entry that an ack quorum has.</param>
    /// <param name="written">Past the last entry.</param>
    /// <param name="now">The time.</param>
    public bool IsOver(Offset committed, Offset written, TimeSpan now)
    {
        // A pause of this node's own is no fault of its followers, whose answers it has yet to read: between two looks no more counts than there should be.
        TimeSpan passed = now - _lookedAt < Limits.ReplicationRestInterval ? now - _lookedAt : Limits.ReplicationRestInterval;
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
