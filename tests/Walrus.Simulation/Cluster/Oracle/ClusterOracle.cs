using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>All checks that observe the cluster from outside.</summary>
internal sealed class ClusterOracle
{
    private readonly Dictionary<SegmentId, Offset> _committed = [];

    public ClusterOracle(ClusterPlan plan, SimLoop loop, ClusterTrace? trace)
    {
        Entries = new EntryOracle(loop);
        Retention = new RetentionOracle(plan, loop, Entries);
        Metadata = new MetadataOracle(loop, Retention, trace);
    }

    public MetadataOracle Metadata { get; }

    public RetentionOracle Retention { get; }

    public EntryOracle Entries { get; }

    public CursorOracle Cursors { get; } = new();

    public GroupOracle Groups { get; } = new();

    /// <summary>A periodic check that each node that was added to a replica set has the replica.</summary>
    public void LookAtMoves(IReadOnlyDictionary<int, SimNode> up) => MoveOracle.Look(Metadata, up);

    /// <summary>A periodic check that no replica's high watermark ever exceeds the segment's sealed end.</summary>
    public void LookAt(SimNode node, PartitionId partition)
    {
        if (Metadata.Newest.FindPartition(partition) is not { } known)
        {
            return;
        }

        foreach (SegmentMetadata segment in known.Segments.TakeLast(2))
        {
            SegmentId id = new(partition, segment.Number);
            if (node.Data.Segments.Find(id) is { } extent && extent.Committed > _committed.GetValueOrDefault(id))
            {
                _committed[id] = extent.Committed;
            }

            if (Metadata.SealedEnd(id) is { } end && _committed.GetValueOrDefault(id) > end)
            {
                throw new ClusterViolationException(
                    "SealedLengthCoversCommitted",
                    $"{id} is sealed at {end}, but {_committed[id]} was committed. Checked on node {node.Number}.");
            }
        }
    }
}
