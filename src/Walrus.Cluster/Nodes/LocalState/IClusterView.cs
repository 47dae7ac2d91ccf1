using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>This node's current view of cluster metadata and peer health. Thread-safe.</summary>
public interface IClusterView
{
    /// <summary>This node's ID and incarnation.</summary>
    NodeIncarnation Own { get; }

    /// <summary>An immutable snapshot of the latest locally applied metadata.</summary>
    ClusterMetadata State { get; }

    /// <summary>An immutable snapshot of the health of all nodes.</summary>
    ClusterHealth Health => ClusterHealth.AllHealthy;

    /// <summary>This node's failure timeout and the timeouts that follow it.</summary>
    ClusterTimeouts Timeouts => ClusterTimeouts.Default;

    /// <summary>
    /// Whether this node works with a majority of the metadata voters. False if it cannot reach them, or its own disk is hung.
    /// <see cref="State"/> may then be stale.
    /// </summary>
    bool HasMajority => true;

    /// <summary>Creates this node's meters.</summary>
    internal NodeMeters Meters => new(Own.Node);

    /// <summary>True if the node is reachable from here and its disk is not hung. Always true for this node.</summary>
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

    /// <summary>
    /// Completes when the format level, the nodes, the access table or the cluster secret differ from <paramref name="seen"/>. It may
    /// complete for other changes, but need not wake its caller for each change of a partition.
    /// </summary>
    Task SettingsChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) => ChangedAsync(seen, cancellationToken);
}
