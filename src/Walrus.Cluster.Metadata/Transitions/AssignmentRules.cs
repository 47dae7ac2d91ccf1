namespace Walrus.Cluster.Metadata;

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
            : MetadataResult.Reject(MetadataError.LeaderNotReplica, assignment.Leader);

    /// <summary>Requires every replica to be active or draining.</summary>
    public static MetadataResult? CheckReplicas(ClusterMetadata state, ReplicaSet replicas) =>
        replicas.Nodes.Select(id => CheckNode(state, id)).FirstOrDefault(static rejection => rejection is not null);

    /// <summary>Requires the node to be active or draining.</summary>
    public static MetadataResult? CheckNode(ClusterMetadata state, NodeId id) => state.FindNode(id) switch
    {
        null => Unknown(id),
        { Status: NodeStatus.Removed } node => MetadataResult.Reject(MetadataError.NodeRemoved, node.CurrentIncarnation),
        { Status: NodeStatus.Joining } node => MetadataResult.Reject(MetadataError.NodeNotActive, node.CurrentIncarnation),
        _ => null,
    };

    /// <summary>Rejects a node that was removed, or whose incarnation (start counter) is not the registered one.</summary>
    public static MetadataResult? CheckIncarnation(ClusterMetadata state, NodeIncarnation claimed) => state.FindNode(claimed.Node) switch
    {
        null => Unknown(claimed.Node),
        { Status: NodeStatus.Removed } node => MetadataResult.Reject(MetadataError.NodeRemoved, node.CurrentIncarnation),
        var node =>
            node.CurrentIncarnation == claimed ? null : MetadataResult.Reject(MetadataError.StaleIncarnation, node.CurrentIncarnation),
    };

    public static MetadataResult Unknown(NodeId id) => MetadataResult.Reject(MetadataError.UnknownNode, new NodeIncarnation(id, default));
}
