namespace Walrus.Cluster;

/// <summary>
/// What a failover knows about one replica while it determines the segment's final length: the reported end offset and the retry state.
/// </summary>
internal sealed class SealReplica(NodeId node, bool isRemoved = false)
{
    /// <summary>Maximum retry backoff for an unresponsive replica while a failover determines a segment's final length.</summary>
    private static readonly TimeSpan RetryMax = TimeSpan.FromSeconds(1);

    private TimeSpan _pause = ClusterTimeouts.SealRetryMin;

    public NodeId Node { get; } = node;

    /// <summary>The durable end offset after fencing. Null until reported, or if the replica may be truncated.</summary>
    public Offset? End { get; private set; }

    /// <summary>
    /// True if the replica may have lost data. It then does not count towards the quorum that determines the segment's end in this failover
    /// attempt.
    /// </summary>
    public bool MaybeTruncated { get; private set; } = isRemoved;

    /// <summary>
    /// The end offset of a replica that may have lost records. It decides the segment's final length only if too few intact replicas
    /// remain.
    /// </summary>
    public Offset? Doubtful { get; private set; }

    /// <summary>The offset up to which the replica has durable records, even if it may have lost later ones. Null if unknown.</summary>
    public Offset? Held => End ?? Doubtful;

    /// <summary>
    /// True if this is the segment's only replica and it may have lost unflushed records in a crash. The node's fsync policy accepts that
    /// loss.
    /// </summary>
    public bool MayHaveLostUnflushed { get; set; }

    /// <summary>True if the node was removed from the cluster.</summary>
    public bool IsRemoved { get; } = isRemoved;

    /// <summary>True once the replica has responded or failed, so that the coordinator need not wait for it.</summary>
    public bool IsHeard { get; private set; } = isRemoved;

    /// <summary>True while a request to the replica is in flight.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>The end of the current backoff.</summary>
    public TimeSpan RetryAt { get; private set; }

    public void Begin() => IsBusy = true;

    /// <summary>Records the fenced replica's end offset. Returns true if it advanced.</summary>
    public bool Has(Offset end)
    {
        IsBusy = false;
        IsHeard = true;
        if (MaybeTruncated || end <= End)
        {
            return false;
        }

        _pause = ClusterTimeouts.SealRetryMin;
        End = end;
        return true;
    }

    /// <summary>
    /// Marks the replica as possibly truncated. <paramref name="doubtful"/> is its end offset, if it is fenced and readable.
    /// </summary>
    public void Lose(Offset? doubtful)
    {
        IsBusy = false;
        IsHeard = true;
        MaybeTruncated = true;
        End = null;
        Doubtful = doubtful;
    }

    /// <summary>
    /// Records the new end offset after records were copied to a replica that may have lost data. Returns true if the offset advanced.
    /// </summary>
    public bool Completed(Offset end)
    {
        IsBusy = false;
        if (end <= Doubtful)
        {
            return false;
        }

        Doubtful = end;
        return true;
    }

    /// <summary>
    /// Records that a request to this replica failed, and delays the next one. If <paramref name="isHeard"/> is true, the failover need no
    /// longer wait for this replica's first response.
    /// </summary>
    public void Rest(TimeSpan now, bool isHeard)
    {
        IsBusy = false;
        IsHeard |= isHeard;
        Avoid(now);
    }

    /// <summary>Delays the next request to this replica, with exponential backoff. Does not affect a request in flight.</summary>
    public void Avoid(TimeSpan now)
    {
        RetryAt = now + _pause;
        _pause = _pause * 2 < RetryMax ? _pause * 2 : RetryMax;
    }
}
