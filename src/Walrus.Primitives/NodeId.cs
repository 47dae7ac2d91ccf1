using System.Globalization;

namespace Walrus;

/// <summary>A node ID, starting at 1. A node that loses its disk keeps its ID but rejoins as a new Raft member.</summary>
public readonly record struct NodeId(long Value) : IComparable<NodeId>
{
    /// <summary>Maximum nodes in the metadata, including removed nodes.</summary>
    internal const int ClusterNodesMax = 1_024;

    /// <summary>Maximum replication factor.</summary>
    internal const int ReplicationFactorMax = 7;

    /// <summary>Maximum voters in the metadata quorum.</summary>
    internal const int ClusterVotersMax = 5;

    /// <summary>
    /// Maximum node id. A Raft member id combines a 40-bit node id with a 20-bit count of the node's data directory replacements.
    /// </summary>
    internal const long NodeIdMax = (1L << 40) - 1;

    /// <summary>Maximum number of times that a node can rejoin under the same ID after losing its data directory.</summary>
    internal const long NodeStoresMax = (1L << 20) - 1;

    /// <summary>No node: no vote was cast, or no leader is known.</summary>
    public static NodeId None => default;

    /// <summary>True for <see cref="None"/>.</summary>
    public bool IsNone => Value == 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(NodeId left, NodeId right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(NodeId left, NodeId right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(NodeId left, NodeId right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(NodeId left, NodeId right) => left.Value >= right.Value;

    /// <summary>Compares ids numerically.</summary>
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
