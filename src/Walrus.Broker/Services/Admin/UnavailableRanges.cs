using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Collects the segments that no running node has, and merges neighbours into offset ranges.</summary>
internal sealed class UnavailableRanges(ClusterMetadata state, ReplicationHealth health)
{
    /// <summary>Bounds the status document.</summary>
    public const int RangesMax = 100;

    private readonly List<UnavailableRangeDocument> _ranges = [];
    private long _segments;
    private bool _isTruncated;

    /// <summary>Null if every segment is available.</summary>
    public ClusterUnavailableDocument? Document => _segments == 0 ? null : new ClusterUnavailableDocument(_segments, _ranges, _isTruncated);

    /// <summary>Adds a segment if its records cannot be read, and returns true then. Pass each partition's segments in order.</summary>
    public bool TryAdd(TopicMetadata topic, PartitionMetadata partition, SegmentId id, SegmentMetadata segment)
    {
        Offset start = Offset.Max(segment.Base, partition.Start);
        if (segment.Object is not null || segment.SealedEnd <= start)
        {
            return false;
        }

        SegmentAvailability availability = health.AvailabilityOf(id, segment);
        if (availability == SegmentAvailability.Available)
        {
            return false;
        }

        IEnumerable<NodeId> down = segment.Replicas.Nodes
            .Where(node => !health.IsRunning(node) && state.FindNode(node) is { Status: not NodeStatus.Removed });
        Add(new UnavailableRangeDocument(
            topic.Name.Value,
            id.Partition.Number.Value,
            start.Value,
            segment.SealedEnd?.Value,
            segment.IsSealed ? segment.Number.Next.Value : null,
            [.. down.Select(static node => node.Value).Order()]));
        return true;
    }

    private void Add(UnavailableRangeDocument range)
    {
        _segments++;
        if (_ranges is [.., var last] && Continues(last, range))
        {
            _ranges[^1] = range with { Start = last.Start };
        }
        else if (_ranges.Count < RangesMax)
        {
            _ranges.Add(range);
        }
        else
        {
            _isTruncated = true;
        }
    }

    private static bool Continues(UnavailableRangeDocument first, UnavailableRangeDocument second) =>
        string.Equals(first.Topic, second.Topic, StringComparison.Ordinal)
        && first.Partition == second.Partition
        && first.End == second.Start
        && first.DownNodes.SequenceEqual(second.DownNodes);
}
