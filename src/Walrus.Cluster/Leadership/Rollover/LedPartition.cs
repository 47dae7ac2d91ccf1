using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>What a partition's clients need of its leader.</summary>
internal enum LeaderKind
{
    /// <summary>Only native clients use the partition, and a leader change does not disturb them.</summary>
    Rotating,

    /// <summary>
    /// Kafka changes no leader on a healthy cluster, so its clients and share groups handle that worst: they pause, reorder records or fail
    /// their acknowledgements. A schedule topic's new leader would read it all again.
    /// </summary>
    Stable,

    /// <summary>A partition of an internal topic. Its new leader would reload the groups, and some clients would rejoin.</summary>
    Coordinator,
}

/// <summary>A partition as its leader sees it.</summary>
/// <param name="Open">The leader's statistics of the open segment.</param>
/// <param name="Topic">The topic.</param>
/// <param name="Settings">The topic's effective settings.</param>
/// <param name="Segment">The metadata of that segment.</param>
/// <param name="Kind">The only definition of whether the leader stays.</param>
internal readonly record struct LedPartition(
    OpenSegmentFacts Open, TopicMetadata Topic, TopicSettings Settings, SegmentMetadata Segment, LeaderKind Kind)
{
    public PartitionId Id => Open.Partition;

    /// <summary>Returns null if the metadata no longer has the segment.</summary>
    public static LedPartition? Find(ClusterMetadata state, OpenSegmentFacts open)
    {
        TopicMetadata? topic = state.FindTopic(open.Partition.Topic);
        if (topic?.Find(open.Partition.Number)?.Find(open.Segment) is not { } segment)
        {
            return null;
        }

        bool isStable = open.HasKafkaClients || state.Queues.HasShareGroup(topic.Id) || topic.IsSchedule;
        LeaderKind kind = topic.IsInternal ? LeaderKind.Coordinator : isStable ? LeaderKind.Stable : LeaderKind.Rotating;
        return new LedPartition(open, topic, state.SettingsOf(topic), segment, kind);
    }

    /// <summary>False if the metadata has sealed or reassigned the segment.</summary>
    public bool IsLedBy(NodeIncarnation node) =>
        Segment.Status == SegmentStatus.Open && Segment.Epoch == Open.Epoch && Segment.Leader == node;
}
