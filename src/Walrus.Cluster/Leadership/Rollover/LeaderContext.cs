using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>What <see cref="LeaderRule"/> knows of the cluster.</summary>
/// <param name="State">The metadata.</param>
/// <param name="Placement">The eligible nodes, with their load after the rollovers that are already planned.</param>
internal sealed record LeaderContext(ClusterMetadata State, PlacementFacts Placement)
{
    public bool IsOwnDiskFull { get; init; }

    /// <summary>Null if leaders are not balanced.</summary>
    public LeaderBalance? Balance { get; init; }

    /// <summary>Returns a copy that includes the load of a planned rollover.</summary>
    public LeaderContext After(LedPartition partition, RolloverDecision planned) =>
        this with { Placement = Placement.Without(partition.Segment).With(planned.Next) };
}
