using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>What the parts of a host share, from its start on.</summary>
/// <param name="Engine">Holds the copies.</param>
/// <param name="Options">What the host was told of its node.</param>
/// <param name="Meter">What is counted.</param>
/// <param name="Log">What is logged.</param>
/// <param name="Senders">The senders to other nodes.</param>
/// <param name="Ticks">Looks for followers for which something is due; to be poked when one begins to pause.</param>
/// <param name="Preparer">Recovers producer state; while it is null, idempotent writes are rejected.</param>
internal sealed record HostContext(
    LogEngine Engine, SegmentHostOptions Options, ReplicationMeter Meter, ReplicationLog Log, PeerSenders Senders, TriggeredLoop Ticks, ISequencePreparer? Preparer)
{
    public AppendWaiter.Pool Waiters { get; } = new();

    public TimeProvider Time => Options.Time;

    /// <summary>The time that the step machines get.</summary>
    public TimeSpan Now => Time.GetElapsedTime(0);

    /// <summary>Past the last entry that is durable as the schedule says.</summary>
    public Offset DurableEnd(PartitionLog of) => Options.Fsync.IsEach ? of.DurableEnd : of.End;
}
