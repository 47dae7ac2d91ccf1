using System.Globalization;

namespace Walrus;

/// <summary>
/// A node of a cluster, from 1. In Raft an id stands for one store: a node that lost its disk keeps its id for operators, but is another member of the metadata
/// group (decision 0011).
/// </summary>
public readonly record struct NodeId(long Value) : IComparable<NodeId>
{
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

    /// <summary>Orders ids by number; the order means nothing but gives every node the same one.</summary>
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    /// <summary>The plain decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
