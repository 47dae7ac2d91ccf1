using System.Globalization;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>What a node must still get before the cluster can afford to lose another node's disk.</summary>
/// <param name="Obstacle">A reason besides replicas, as a phrase that follows the node's name, or null.</param>
/// <param name="Segments">The segments that wait for a replica on this node, or for one in its place.</param>
internal sealed record NodeBacklog(string? Obstacle, IReadOnlySet<SegmentId> Segments)
{
    /// <summary>Those of <see cref="Segments"/> that have at most one intact replica.</summary>
    public IReadOnlySet<SegmentId> SingleCopies { get; init; } = new HashSet<SegmentId>();

    public bool IsEmpty => Obstacle is null && Segments.Count == 0;

    /// <summary>Returns a phrase that follows the node's name, or null if the backlog is empty.</summary>
    public string? Describe()
    {
        if (Segments.Count == 0)
        {
            return Obstacle;
        }

        string replicas = string.Create(
            CultureInfo.InvariantCulture, $"waits for {Segments.Count} {(Segments.Count == 1 ? "replica" : "replicas")}");
        return Obstacle is null ? replicas : $"{replicas}, and {Obstacle}";
    }
}
