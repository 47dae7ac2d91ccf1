using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Why a segment is rolled over.</summary>
public enum RolloverReason
{
    /// <summary>The segment reached its record count limit.</summary>
    Entries = 0,

    /// <summary>The segment reached its size limit.</summary>
    Bytes = 1,

    /// <summary>The leader is being drained or shut down.</summary>
    LeaderDrains = 2,

    /// <summary>A replica is draining, was removed or lost its disk, or the segment is under-replicated.</summary>
    Replicas = 3,

    /// <summary>The leader has more than its share of partitions.</summary>
    Balance = 4,

    /// <summary>The leader's disk is full.</summary>
    LeaderFull = 5,

    /// <summary>A follower's disk is full, and a node with free space can replace it.</summary>
    FollowerFull = 6,

    /// <summary>Log compaction needs the segment to be sealed.</summary>
    Compaction = 7,

    /// <summary>The segment of a tiered topic has reached <c>segment.ms</c>.</summary>
    Age = 8,

    /// <summary>The leader has a slow disk or broken links, and a healthier node can take over.</summary>
    LeaderUnhealthy = 9,

    /// <summary>The replicas can be spread over zones more evenly.</summary>
    Zones = 10,

    /// <summary>A Kafka client requested other replicas or another leader.</summary>
    Reassignment = 11,
}

/// <summary>A segment that its leader should roll over now, with the reason and the next segment's placement.</summary>
public sealed record RolloverDecision(
    PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, RolloverReason Reason, SegmentAssignment Next)
{
    internal SegmentOrigin Origin { get; init; }
}
