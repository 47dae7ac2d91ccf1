using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Estimates the heap that topics take on one node: all metadata, and an even share of the replicas.</summary>
internal static class TopicMemory
{
    public const int SegmentBytes = 256;

    private const int TopicBytes = 1_024;
    private const int PartitionBytes = 1_024;
    private const int ReplicaBytes = 8 * 1_024;

    public static long Of(ClusterMetadata state)
    {
        (long topics, long partitions, long replicas) = (0, 0, 0);
        foreach (TopicMetadata topic in state.Topics.Values)
        {
            topics += OfTopic(topic.Configuration);
            partitions += topic.Partitions.Length;
            replicas += topic.Partitions.Length * topic.Partitions[0].Last.Replicas.Count;
        }

        return topics + OfPartitions(state, partitions, replicas) + (state.SegmentCount * SegmentBytes);
    }

    /// <summary>The extra settings are held twice: as text, and parsed.</summary>
    public static long OfTopic(TopicConfiguration configuration) => TopicBytes + (2L * sizeof(char) * configuration.Extra.Text.Length);

    public static long OfPartitions(ClusterMetadata state, long partitions, long replicas) => (partitions * PartitionBytes)
        + (replicas * ReplicaBytes / Math.Max(1, state.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive)));
}
