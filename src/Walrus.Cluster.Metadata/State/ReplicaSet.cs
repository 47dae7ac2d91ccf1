using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>A segment's 1 to <see cref="NodeId.ReplicationFactorMax"/> replica nodes, or <see cref="None"/>. Compared by value.</summary>
public sealed class ReplicaSet : IEquatable<ReplicaSet>
{
    private ReplicaSet(ImmutableArray<NodeId> nodes) => Nodes = nodes;

    /// <summary>The empty set, for a sealed segment that exists only in the object store. It cannot form a quorum.</summary>
    public static ReplicaSet None { get; } = new([]);

    /// <summary>The nodes, sorted by ID.</summary>
    public ImmutableArray<NodeId> Nodes { get; }

    /// <summary>The number of replicas, N.</summary>
    public int Count => Nodes.Length;

    /// <summary>Replicas that must hold an entry durably before it is acknowledged under <see cref="AckPolicy.Quorum"/>: ⌊N/2⌋+1.</summary>
    public int AckQuorum => (Count / 2) + 1;

    /// <summary>
    /// The number of replicas that a failover must fence: N - <see cref="AckQuorum"/> + 1. The remaining replicas are then too few to
    /// acknowledge a write.
    /// </summary>
    public int SealQuorum => Count - AckQuorum + 1;

    /// <summary>Creates a set. Returns null if it is empty or too large, or has a duplicate or non-positive ID.</summary>
    public static ReplicaSet? TryCreate(IEnumerable<NodeId> nodes) => TryOfSorted([.. nodes.Take(NodeId.ReplicationFactorMax + 1).Order()]);

    /// <summary>Creates a set.</summary>
    /// <exception cref="ArgumentException">The nodes are invalid; see <see cref="TryCreate"/>.</exception>
    public static ReplicaSet Of(params ReadOnlySpan<NodeId> nodes) =>
        TryCreate(nodes.ToArray())
        ?? throw new ArgumentException($"Specify 1 to {NodeId.ReplicationFactorMax} distinct nodes with positive ids.", nameof(nodes));

    /// <summary>True if <paramref name="node"/> is a replica.</summary>
    public bool Contains(NodeId node) => Nodes.BinarySearch(node) >= 0;

    /// <summary>True when some node is in both sets.</summary>
    public bool Overlaps(ReplicaSet other) => Nodes.Any(other.Contains);

    /// <inheritdoc/>
    public bool Equals(ReplicaSet? other) =>
        ReferenceEquals(this, other) || (other is not null && Nodes.AsSpan().SequenceEqual(other.Nodes.AsSpan()));

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ReplicaSet);

    /// <inheritdoc/>
    public override int GetHashCode() => Nodes.Aggregate(0, HashCode.Combine);

    /// <summary>Formats the set as <c>{1 2 3}</c>.</summary>
    public override string ToString() => $"{{{string.Join(' ', Nodes)}}}";

    /// <summary>Like <see cref="TryCreate"/>, but also returns null if the nodes are not sorted.</summary>
    internal static ReplicaSet? TryOfSorted(ImmutableArray<NodeId> nodes) =>
        nodes.Length is > 0 and <= NodeId.ReplicationFactorMax && nodes[0] > NodeId.None && nodes.AscendBy(static node => node)
            ? new ReplicaSet(nodes)
            : null;
}
