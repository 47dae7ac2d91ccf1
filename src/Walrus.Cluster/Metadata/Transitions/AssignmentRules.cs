namespace Walrus.Cluster;

/// <summary>Which nodes may lead and hold a segment.</summary>
internal static class AssignmentRules
{
    /// <summary>
    /// Why <paramref name="assignment"/> cannot be, or null: the leader is a replica in its registered incarnation, and all replicas take part.
    /// Draining nodes are only avoided (placement), because they may be all that is there.
    /// </summary>
    public static MetadataResult? Check(ClusterMetadata state, SegmentAssignment assignment) => assignment.Replicas.Contains(assignment.Leader.Node)
        ? CheckReplicas(state, assignment.Replicas) ?? CheckLife(state, assignment.Leader)
        : MetadataResult.Refuse(MetadataRefusal.LeaderNotReplica, assignment.Leader);

    /// <summary>Why <paramref name="replicas"/> cannot hold a segment, or null.</summary>
    public static MetadataResult? CheckReplicas(ClusterMetadata state, ReplicaSet replicas) =>
        replicas.Nodes.Select(id => CheckNode(state, id)).FirstOrDefault(static refusal => refusal is not null);

    /// <summary>Why a node does not take part, or null.</summary>
    public static MetadataResult? CheckNode(ClusterMetadata state, NodeId id) => state.FindNode(id) switch
    {
        null => Unknown(id),
        { Status: NodeStatus.Removed } node => MetadataResult.Refuse(MetadataRefusal.NodeRemoved, node.Life),
        { Status: NodeStatus.Joining } node => MetadataResult.Refuse(MetadataRefusal.NodeNotActive, node.Life),
        _ => null,
    };

    /// <summary>Why <paramref name="life"/> is not a node of now, or null.</summary>
    public static MetadataResult? CheckLife(ClusterMetadata state, NodeLife life) => state.FindNode(life.Node) switch
    {
        null => Unknown(life.Node),
        { Status: NodeStatus.Removed } node => MetadataResult.Refuse(MetadataRefusal.NodeRemoved, node.Life),
        var node => node.Life == life ? null : MetadataResult.Refuse(MetadataRefusal.StaleIncarnation, node.Life),
    };

    /// <summary>The refusal for an id that was never registered.</summary>
    public static MetadataResult Unknown(NodeId id) => MetadataResult.Refuse(MetadataRefusal.UnknownNode, new NodeLife(id, default));
}
