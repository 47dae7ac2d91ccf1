using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// The dependencies shared by the components of a <see cref="SegmentHost"/>. Trigger <paramref name="Ticks"/> when a follower starts a
/// backoff. Without a <paramref name="Preparer"/>, idempotent writes are rejected.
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

    public TimeProvider Time => Options.Time;

    /// <summary>The monotonic time for the replication state machines.</summary>
    public TimeSpan Now => Time.GetElapsedTime(0);

    /// <summary>Returns the end offset that counts as durable under the fsync policy.</summary>
    public Offset DurableEnd(PartitionLog of) => Options.Fsync.IsEach ? of.DurableEnd : of.End;
}
