using System.Globalization;

namespace Walrus;

/// <summary>A node ID, starting at 1. A node that loses its disk keeps its ID but rejoins as a new Raft member.</summary>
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

    /// <summary>Compares ids numerically.</summary>
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
