using Walrus.Cluster.Producers;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>What the parts of a host share.</summary>
internal sealed class HostContext(LogEngine engine, NodeLife own, bool isEach, TimeProvider time, ReplicationMeter meter, ReplicationLog log)
{
    public LogEngine Engine { get; } = engine;

    public NodeLife Own { get; } = own;

    /// <summary>Whether durable means flushed.</summary>
    public bool IsEach { get; } = isEach;

    public TimeProvider Time { get; } = time;

    public ReplicationMeter Meter { get; } = meter;

    public ReplicationLog Log { get; } = log;

    public AppendWaiter.Pool Waiters { get; } = new();

    /// <summary>The senders to other nodes; set at the start, before anything is led or followed.</summary>
    public required PeerSenders Senders { get; init; }

    /// <summary>Looks for followers for which something is due; to be poked when one begins to pause.</summary>
    public required TriggeredLoop Ticks { get; init; }

    /// <summary>Recovers producer state; while it is null, idempotent writes are rejected.</summary>
    public ISequencePreparer? Preparer { get; init; }

    /// <summary>See <see cref="SegmentHostOptions.HasHeir"/>.</summary>
    public required Func<PartitionId, bool> HasHeir { get; init; }

    /// <summary>See <see cref="SegmentHostOptions.AppendWaitMax"/>.</summary>
    public required TimeSpan AppendWaitMax { get; init; }

    /// <summary>The time that the step machines get.</summary>
    public TimeSpan Now => Time.GetElapsedTime(0);

    /// <summary>Past the last entry that is durable as the schedule says.</summary>
    public Offset DurableEnd(PartitionLog of) => IsEach ? of.DurableEnd : of.End;
}
