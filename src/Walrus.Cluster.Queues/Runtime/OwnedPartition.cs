using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Tracks this node's coordinator of one internal topic partition, from loading to shutdown. Guarded by the lock of
/// <see cref="CoordinatorRuntime{TState, TOwner}"/>, except for reads of <see cref="Owner"/>.
/// </summary>
internal sealed class OwnedPartition<TOwner>(PartitionId partition)
    where TOwner : class
{
    private volatile TOwner? _owner;

    public PartitionId Partition => partition;

    public OwnershipState State { get; private set; }

    /// <summary>The internal topic segment that this node's running or starting coordinator writes to, or null if there is none.</summary>
    public OwnedSegment? Segment { get; private set; }

    /// <summary>The active coordinator, or null. Readable without the lock.</summary>
    public TOwner? Owner => _owner;

    /// <summary>Cancels the running replay of the coordinator's state from the log. Null if no state is being loaded.</summary>
    public CancellationTokenSource? Loading { get; private set; }

    /// <summary>
    /// The <see cref="TimeProvider"/> timestamp after which a failed attempt to load the coordinator's state, or to delete old segments,
    /// may be retried.
    /// </summary>
    public long RetryAt { get; set; }

    /// <summary>True while a metadata command to delete this partition's superseded segments is in flight.</summary>
    public bool IsTrimming { get; set; }

    /// <summary>
    /// Moves the coordinator to another lifecycle state. Also replaces the segment it writes to, the cancellation source of its log replay
    /// and the coordinator instance; omitted arguments clear them.
    /// </summary>
    public void Become(OwnershipState state, OwnedSegment? segment, CancellationTokenSource? loading = null, TOwner? owner = null)
    {
        State = state;
        Segment = segment;
        Loading = loading;
        _owner = owner;
    }
}
