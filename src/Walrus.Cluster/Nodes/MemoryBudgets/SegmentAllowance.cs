using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Keeps a topic with tiny segments from filling the metadata. Its segments get larger as its share of the remaining allowance grows, so
/// other topics are hardly affected. Not thread-safe.
/// </summary>
internal sealed class SegmentAllowance(ClusterMetadata state, long segments)
{
    /// <summary>The largest allowance. The other half of the cluster's limit is reserved for large segments.</summary>
    public const long SegmentsMax = MetadataRules.SegmentsRolloverMax / 2;

    private const long LargeSegmentBytes = 64 * 1024 * 1024;

    /// <summary>The minimum segment age of a topic that has as many segments as remain.</summary>
    private static readonly TimeSpan AgeAtEqualShare = TimeSpan.FromHours(4);

    private readonly Dictionary<TopicId, long> _sealed = [];

    private long Remaining => segments - state.SegmentCount;

    /// <summary>The lower bound of a topic's <c>segment.ms</c>. Null if the allowance is used up.</summary>
    public TimeSpan? MinAgeOf(TopicMetadata topic) => Remaining > 0 ? AgeAtEqualShare * ((double)SealedOf(topic) / Remaining) : null;

    /// <summary>Whether a segment of <paramref name="bytes"/> may roll over at its topic's size or record limit.</summary>
    public bool AllowsRollover(TopicMetadata topic, long bytes) =>
        bytes >= LargeSegmentBytes || topic.IsInternal || SealedOf(topic) < Remaining;

    private long SealedOf(TopicMetadata topic)
    {
        if (!_sealed.TryGetValue(topic.Id, out long count))
        {
            _sealed[topic.Id] = count = topic.Partitions.Sum(static partition => partition.Segments.Count - 1L);
        }

        return count;
    }
}
