using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Node.Clustering;

/// <summary>The nodes' reports, each completed with the segments in which other nodes report it as a lagging follower. Immutable.</summary>
internal sealed class CensusResult
{
    private readonly IReadOnlyDictionary<NodeId, ReplicaRepairReport> _received;
    private readonly ILookup<NodeId, SegmentId> _lagging;
    private readonly ILookup<PartitionId, (SegmentNumber Segment, NodeId Node)> _incomplete;

    public CensusResult(IReadOnlyDictionary<NodeId, ReplicaRepairReport> received)
    {
        _received = received;
        _lagging = received.Values.SelectMany(static report => report.Lagging).ToLookup(static one => one.Node, static one => one.Segment);
        Reports = received.ToDictionary(static one => one.Key, one => one.Value.Including(_lagging[one.Key]));
        _incomplete = Reports.SelectMany(static one => one.Value.Segments, static (one, segment) => (Segment: segment, Node: one.Key))
            .ToLookup(static replica => replica.Segment.Partition, static replica => (replica.Segment.Number, replica.Node));
    }

    public IReadOnlyDictionary<NodeId, ReplicaRepairReport> Reports { get; }

    /// <summary>A reachable node that has not responded keeps its report, so that a busy node stays in sync.</summary>
    public CensusResult Next(IEnumerable<NodeId> reachable, IReadOnlyDictionary<NodeId, ReplicaRepairReport> responses)
    {
        Dictionary<NodeId, ReplicaRepairReport> newest = [];
        foreach (NodeId node in reachable)
        {
            if ((responses.GetValueOrDefault(node) ?? _received.GetValueOrDefault(node)) is { } report)
            {
                newest[node] = report;
            }
        }

        return new CensusResult(newest);
    }

    /// <summary>True if the node has named all replicas that it lacks.</summary>
    public bool IsSettled(NodeId node) =>
        Reports.TryGetValue(node, out ReplicaRepairReport? report) && report.IsSettled && report.Lacking <= report.Segments.Length;

    public IEnumerable<SegmentId> LaggingOf(NodeId node) => _lagging[node];

    /// <summary>Returns the partition's missing, incomplete, corrupt and lagging replicas on reachable nodes.</summary>
    public IEnumerable<(SegmentNumber Segment, NodeId Node)> IncompleteOf(PartitionId partition) => _incomplete[partition];
}
