using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>A leader's statistics of an open segment: its epoch, record count and stored size.</summary>
public readonly record struct OpenSegmentFacts(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, long Entries, long Bytes)
{
    /// <summary>True if a replica may have lost records since the segment opened, with its disk or in a power failure.</summary>
    public bool HasReplicaLostItsStore { get; init; }

    /// <summary>
    /// True if records cannot commit because too few replicas store them. The leader then cannot close the segment, because it must first
    /// wait for all records to commit.
    /// </summary>
    public bool IsStuck { get; init; }

    /// <summary>True if a Kafka client has written or read the partition on this node.</summary>
    internal bool HasKafkaClients { get; init; }

    /// <summary>True while Kafka clients may not have reconnected to a restarted node. A partition that moved there would pause.</summary>
    internal bool FollowsRestart { get; init; }

    /// <summary>The arrival time of the first record, or null if the segment is empty.</summary>
    internal EntryTimestamp? FirstAppend { get; init; }

    /// <summary>The size of the coordinator's snapshot in a segment of an internal topic.</summary>
    internal (long Entries, long Bytes) Snapshot { get; init; }
}
