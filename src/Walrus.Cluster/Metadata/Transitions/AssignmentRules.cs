namespace Walrus.Cluster;

/// <summary>Validates the leader and replicas chosen for a segment. Each check returns the rejection, or null if it passes.</summary>
internal static class AssignmentRules
{
    /// <summary>
    /// Requires that all replicas are on active nodes, and that the leader is one of them and has its registered incarnation. Draining
    /// nodes are also allowed, because there may be no others.
    /// </summary>
    public static MetadataResult? Check(ClusterMetadata state, SegmentAssignment assignment) =>
        assignment.Replicas.Contains(assignment.Leader.Node)
            ? CheckReplicas(state, assignment.Replicas) ?? CheckIncarnation(state, assignment.Leader)
            : MetadataResult.Refuse(MetadataError.LeaderNotReplica, assignment.Leader);

    /// <summary>Requires every replica to be active or draining.</summary>
    public static MetadataResult? CheckReplicas(ClusterMetadata state, ReplicaSet replicas) =>
        replicas.Nodes.Select(id => CheckNode(state, id)).FirstOrDefault(static refusal => refusal is not null);

    /// <summary>Requires the node to be active or draining.</summary>
    public static MetadataResult? CheckNode(ClusterMetadata state, NodeId id) => state.FindNode(id) switch
    {
        null => Unknown(id),
        { Status: NodeStatus.Removed } node => MetadataResult.Refuse(MetadataError.NodeRemoved, node.Life),
        { Status: NodeStatus.Joining } node => MetadataResult.Refuse(MetadataError.NodeNotActive, node.Life),
        _ => null,
    };

    /// <summary>Rejects a node that was removed, or whose incarnation (start counter) is not the registered one.</summary>
    public static MetadataResult? CheckIncarnation(ClusterMetadata state, NodeIncarnation life) => state.FindNode(life.Node) switch
    {
        null => Unknown(life.Node),
        { Status: NodeStatus.Removed } node => MetadataResult.Refuse(MetadataError.NodeRemoved, node.Life),
        var node => node.Life == life ? null : MetadataResult.Refuse(MetadataError.StaleIncarnation, node.Life),
    };

    public static MetadataResult Unknown(NodeId id) => MetadataResult.Refuse(MetadataError.UnknownNode, new NodeIncarnation(id, default));
}
