using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Why the failover controller seals a segment.</summary>
public enum SealReason
{
    /// <summary>The segment's leader restarted. A node does not keep its leaderships across a restart.</summary>
    LeaderRestarted = 0,

    /// <summary>The leader was removed from the cluster.</summary>
    LeaderRemoved = 1,

    /// <summary>The leader is unreachable.</summary>
    LeaderSilent = 2,

    /// <summary>A seal was begun and not completed.</summary>
    Unfinished = 3,

    /// <summary>Node removals have left too few replicas to acknowledge a write.</summary>
    ReplicasRemoved = 4,

    /// <summary>The leader is running, but too few of its followers can acknowledge writes, and other nodes can take over.</summary>
    FollowersUnreachable = 5,

    /// <summary>The leader's disk is slow or hung.</summary>
    LeaderDiskFault = 6,
}

/// <summary>A partition's last segment that needs sealing, and the reason.</summary>
public readonly record struct SegmentToSeal(PartitionId Partition, SegmentMetadata Segment, SealReason Reason)
{
    /// <summary>The segment's id.</summary>
    public SegmentId Id => new(Partition, Segment.Number);
}
