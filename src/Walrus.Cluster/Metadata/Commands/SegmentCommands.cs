using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>A command about one segment; it is refused when there is no such segment.</summary>
public abstract record SegmentCommand(PartitionId Partition, SegmentNumber Segment) : MetadataCommand;

/// <summary>
/// Failover, step 1: from here on the leader and every earlier coordinator are fenced (docs/cluster.md, "Failover"). The segment gets a new epoch, which the
/// coordinator shows to the replicas. A segment that is being sealed already can be taken over by naming its present epoch.
/// </summary>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">The segment.</param>
/// <param name="Expected">The epoch that the coordinator has seen; another present one refuses.</param>
/// <param name="Coordinator">The node that seals; must be registered in this incarnation.</param>
public sealed record BeginSeal(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Expected, NodeLife Coordinator) : SegmentCommand(Partition, Segment);

/// <summary>
/// Fixes a segment's length for ever and opens the next segment, in one step. After failover the coordinator proposes it in its epoch; in a clean
/// rollover the leader itself, in the open epoch, once it takes no more appends and everything is committed. The first commit wins; the others are
/// told what is so.
/// </summary>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">The segment that is sealed.</param>
/// <param name="Epoch">Its epoch: that of the coordinator, or the open one.</param>
/// <param name="Proposer">The coordinator of a segment that is being sealed, the leader of an open one; any other node is refused.</param>
/// <param name="End">The offset after its last entry.</param>
/// <param name="Next">Leader and replicas of the segment that is opened. The leader's incarnation must be the registered one.</param>
public sealed record CompleteSeal(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, NodeLife Proposer, Offset End, SegmentAssignment Next)
    : SegmentCommand(Partition, Segment)
{
    /// <summary>Offsets of the segment that have no entry.</summary>
    public long Holes { get; init; }

    /// <summary>What its replicas know of its content.</summary>
    public SegmentFacts Facts { get; init; }

    /// <summary>A node outside the segment's replicas that the coordinator has given a whole copy. It is one of them from here on.</summary>
    public NodeId? Spare { get; init; }
}

/// <summary>
/// The other end of a seal: a segment of which the only copy never held an entry is not sealed, but goes on with the next life of the node that led it. So a
/// restart of a broker that has nothing to do leaves nothing behind. Its coordinator proposes it in its epoch.
/// </summary>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">The segment.</param>
/// <param name="Epoch">The coordinator's.</param>
/// <param name="Coordinator">The node that has the copy's promise.</param>
/// <param name="Leader">Its leader from here on: the node that holds it.</param>
public sealed record ContinueSegment(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, NodeLife Coordinator, NodeLife Leader) : SegmentCommand(Partition, Segment);

/// <summary>Other nodes hold a sealed segment: after a repair, or to free a node. Those that are new must have it already.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">The sealed segment.</param>
/// <param name="Expected">The replicas as the proposer saw them; if they differ, the command is refused unless it is already applied.</param>
/// <param name="Replicas">The replicas from now on. At least one of the expected stays, since all copies come from them.</param>
public sealed record SetReplicas(PartitionId Partition, SegmentNumber Segment, ReplicaSet Expected, ReplicaSet Replicas) : SegmentCommand(Partition, Segment);

/// <summary>Gives up a partition's oldest sealed segments. Only after this may a node delete their data.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Through">The last segment that goes.</param>
public sealed record TrimSegments(PartitionId Partition, SegmentNumber Through) : MetadataCommand;

/// <summary>
/// Gives up what partitions have below an exact place, also inside a segment, the open one too. The one door for that: a partition that is gone, or begins
/// there or later already, is left as it is. Only after this may a node delete the data.
/// </summary>
/// <param name="Starts">
/// The new starts, each partition once, in ascending order; 1 to <see cref="Limits.StartsAtOnceMax"/>. The proposer must make sure that each is at most what
/// readers see as the end.
/// </param>
public sealed record AdvanceStarts(ImmutableArray<PartitionStart> Starts) : MetadataCommand;

/// <summary>Where a partition is to begin.</summary>
public readonly record struct PartitionStart(PartitionId Partition, Offset Start);

/// <summary>
/// From here on the open segment may hold entries of producers whose retries are recognised, and what was known of them at its base is on an ack quorum of its
/// replicas: the leader of a later segment has to ask for it (docs/decisions/0010-producer-state.md). Only its leader may propose this.
/// </summary>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">The open segment.</param>
/// <param name="Epoch">Its epoch.</param>
/// <param name="Leader">Its leader; any other node is refused.</param>
public sealed record MarkSequenced(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, NodeLife Leader) : SegmentCommand(Partition, Segment);
