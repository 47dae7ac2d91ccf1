using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// The dependencies shared by the replication components of one node. <paramref name="Ticks"/> is the loop that handles replication
/// timeouts; trigger it when a backoff for a follower starts. <paramref name="Preparer"/> recovers producer sequence numbers for a new
/// leader; if it is null, idempotent writes are rejected.
/// </summary>
internal sealed record HostContext(
    LogEngine Engine,
    SegmentHostOptions Options,
    ReplicationMeter Meter,
    ReplicationLog Log,
    PeerSenders Senders,
    TriggeredLoop Ticks,
    ISequencePreparer? Preparer)
{
    public AppendWaiter.Pool Waiters { get; } = new();

    /// <inheritdoc cref="ISegmentReplicas.Observe"/>
    public required Action<SegmentId> OnMoved { get; init; }

    /// <summary>
    /// Returns true if no reader on the given follower waits for the segment, so that sending it a new high watermark can be delayed.
    /// </summary>
    public required Func<NodeId, SegmentId, bool> MayDeferWatermark { get; init; }

    /// <inheritdoc cref="ISegmentReplicas.MarkDamaged"/>
    public required Action<SegmentId, StorageException> OnUnreadable { get; init; }

    public required ReplicationInvariants Invariants { get; init; }

    public ActiveLeaders Active { get; } = new();

    public WrittenReplicas Written { get; } = new();

    public TimeProvider Time => Options.Time;

    /// <summary>The monotonic time for the replication state machines.</summary>
    public TimeSpan Now => Time.GetElapsedTime(0);

    /// <summary>Returns the end offset that counts as durable under the fsync policy.</summary>
    public Offset DurableEnd(PartitionLog of) => Options.Fsync.IsEach ? of.DurableEnd : of.End;
}
