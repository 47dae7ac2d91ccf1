using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>Looks up this node's replicas, and the metadata that they were last reconciled with. Thread-safe.</summary>
internal sealed class ReplicaCatalog(NodeIncarnation own)
{
    private volatile RunningHost? _running;
    private volatile ClusterMetadata _metadata = ClusterMetadata.Empty;

    public NodeIncarnation Own => own;

    /// <summary>Null until the replicas are loaded.</summary>
    public RunningHost? Running => _running;

    public ClusterMetadata Metadata => _metadata;

    public IEnumerable<LocalReplica> All => _running?.Copies.All ?? [];

    public void Start(RunningHost running) => _running = running;

    /// <summary>Makes new metadata visible. Call only after the replicas have been reconciled with it.</summary>
    public void Publish(ClusterMetadata metadata) => _metadata = metadata;

    public LocalReplica? FindReplica(SegmentId segment) => _running?.Copies.Find(segment);

    public SegmentMetadata? FindSegment(SegmentId segment) => _metadata.FindPartition(segment.Partition)?.FindStored(segment.Number);

    /// <summary>
    /// True once the metadata includes this node's registration since its latest start, and therefore everything committed before the
    /// restart. Until then the node must not follow any leader. Older metadata can show a sealed segment as open, and the node no longer
    /// has a record of having fenced that segment's leader.
    /// </summary>
    public bool IncludesThisIncarnation(ClusterMetadata state) =>
        state.FindNode(own.Node) is { } known && known.Incarnation >= own.Incarnation;
}

/// <summary>The components created by <see cref="SegmentHost.StartAsync"/>.</summary>
internal sealed record RunningHost(HostContext Context, ReplicaTable Copies, SegmentWork Work);
