using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>The measured usage of a healthy node's data volume.</summary>
/// <param name="Node">The node.</param>
/// <param name="Used">The used bytes, including other programs' files and space that the engine has not freed yet.</param>
/// <param name="Capacity">The used bytes at which the node rejects appends. Positive.</param>
internal sealed record DiskUsage(NodeId Node, long Used, long Capacity)
{
    /// <summary>True if the node rejects appends or recently did. A quota can cause that while the volume has free space.</summary>
    public bool IsFull { get; init; }

    /// <summary>True if replicas were recently moved off this disk because it was nearly full.</summary>
    public bool WasRelieved { get; init; }

    /// <summary>The segments whose replica on this disk is incomplete or corrupt.</summary>
    public ImmutableHashSet<SegmentId> Incomplete { get; init; } = [];

    public double Fraction => (double)Used / Capacity;

    public double FractionWith(long bytes) => (double)(Used + bytes) / Capacity;
}
