using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>The replicas that the last reassignment of a partition requested, with the leader first. Compared by value.</summary>
/// <param name="Nodes">The nodes. Their order outlasts the reassignment, because Kafka's tools wait until Metadata shows it.</param>
/// <param name="IsPending">True until a segment opens on these nodes.</param>
internal sealed record RequestedReplicas(ImmutableArray<NodeId> Nodes, bool IsPending)
{
    /// <summary>Whether the topic's replication factor is to become the number of <see cref="Nodes"/>.</summary>
    public bool SetsFactor { get; init; }

    /// <summary>True after a failover or another leader change. The replicas still apply, but the leader does not. From level 5.</summary>
    public bool IsLeaderReleased { get; init; }

    /// <summary>
    /// True once the sealed segments have moved too. Segments that return after an outage are then no reassignment. From level 5.
    /// </summary>
    public bool IsFinished { get; init; }

    /// <summary>True if the segment has exactly these replicas, and the first one leads it.</summary>
    public bool AreMetBy(SegmentMetadata segment) => segment.Leader.Node == Nodes[0] && AreReplicasOf(segment);

    public bool AreReplicasOf(SegmentMetadata segment) => segment.Replicas.Count == Nodes.Length && Nodes.All(segment.Replicas.Contains);

    public bool Equals(RequestedReplicas? other) =>
        other is not null && IsPending == other.IsPending && SetsFactor == other.SetsFactor
        && IsLeaderReleased == other.IsLeaderReleased && IsFinished == other.IsFinished && Nodes.SequenceEqual(other.Nodes);

    public override int GetHashCode() => Nodes.Aggregate(IsPending ? 1 : 0, HashCode.Combine);
}
