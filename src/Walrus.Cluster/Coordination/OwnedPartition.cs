namespace Walrus.Cluster;

/// <summary>
/// What a node does with one partition of an internal topic. Guarded by the lock of its <see cref="PartitionOwners{TState, TOwner}"/>, save for reads of
/// <see cref="Owner"/>.
/// </summary>
internal sealed class OwnedPartition<TOwner>(PartitionId partition)
    where TOwner : class
{
    private volatile TOwner? _owner;

    public PartitionId Partition => partition;

    /// <summary>What is done.</summary>
    public OwnershipState State { get; private set; }

    /// <summary>What it is done for; null when nothing.</summary>
    public OwnedSegment? Segment { get; private set; }

    /// <summary>What serves; null while nothing does. Readable without the lock.</summary>
    public TOwner? Owner => _owner;

    /// <summary>Ends the load that runs.</summary>
    public CancellationTokenSource? Loading { get; private set; }

    /// <summary>When a failed load or trim may be tried again, as the clock's timestamp.</summary>
    public long RetryAt { get; set; }

    /// <summary>True while a proposal to trim is on its way.</summary>
    public bool IsTrimming { get; set; }

    /// <summary>
    /// From here on it is in <paramref name="state"/>, with the load or the owner that belongs to that; without a segment when it does nothing.
    /// </summary>
    public void Become(OwnershipState state, OwnedSegment? segment, CancellationTokenSource? loading = null, TOwner? owner = null)
    {
        State = state;
        Segment = segment;
        Loading = loading;
        _owner = owner;
    }
}
