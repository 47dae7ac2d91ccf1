namespace Walrus.Cluster;

/// <summary>
/// This node's coordinator lifecycle for one internal partition. Guarded by the lock of <see cref="CoordinatorRuntime{TState, TOwner}"/>,
/// except for reads of <see cref="Owner"/>.
/// </summary>
internal sealed class OwnedPartition<TOwner>(PartitionId partition)
    where TOwner : class
{
    private volatile TOwner? _owner;

    public PartitionId Partition => partition;

    public OwnershipState State { get; private set; }

    /// <summary>The segment being loaded or served, or null.</summary>
    public OwnedSegment? Segment { get; private set; }

    /// <summary>The active coordinator, or null. Readable without the lock.</summary>
    public TOwner? Owner => _owner;

    /// <summary>Cancels the load in progress.</summary>
    public CancellationTokenSource? Loading { get; private set; }

    /// <summary>The timestamp after which a failed load or trim may be retried.</summary>
    public long RetryAt { get; set; }

    /// <summary>True while a metadata command to delete this partition's superseded segments is in flight.</summary>
    public bool IsTrimming { get; set; }

    /// <summary>Changes state, replacing the segment, load and coordinator.</summary>
    public void Become(OwnershipState state, OwnedSegment? segment, CancellationTokenSource? loading = null, TOwner? owner = null)
    {
        State = state;
        Segment = segment;
        Loading = loading;
        _owner = owner;
    }
}
