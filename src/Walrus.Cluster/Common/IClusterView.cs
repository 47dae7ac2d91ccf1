namespace Walrus.Cluster;

/// <summary>This node's current view of cluster metadata and peer health. Thread-safe.</summary>
public interface IClusterView
{
    /// <summary>This node's ID and incarnation.</summary>
    NodeIncarnation Own { get; }

    /// <summary>An immutable snapshot of the latest locally applied metadata.</summary>
    ClusterMetadata State { get; }

    /// <summary>Whether this node reaches a majority of the metadata voters. Without one, <see cref="State"/> may be stale.</summary>
    bool HasMajority => true;

    /// <summary>Creates this node's meters.</summary>
    internal NodeMeters Meters => new(Own.Node);

    /// <summary>True if the node is reachable from here. Always true for this node.</summary>
    bool IsLive(NodeId node);

    /// <summary>
    /// True if the node is reachable and runs with the incarnation (start counter) that is registered in <see cref="State"/>. A restarted
    /// node cannot lead until it has registered again, because new segments would be assigned to its old incarnation.
    /// </summary>
    bool CanLead(NodeId node) => IsLive(node);

    /// <summary>True if the node is known to reject writes because its disk is full.</summary>
    bool IsFull(NodeId node) => false;

    /// <summary>Completes when <see cref="State"/> differs from <paramref name="seen"/>.</summary>
    Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken);
}
