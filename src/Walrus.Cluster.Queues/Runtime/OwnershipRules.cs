using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>The lifecycle state of a partition's coordinator on this node.</summary>
internal enum OwnershipState
{
    None = 0,

    /// <summary>Replaying the log and writing a snapshot.</summary>
    Loading = 1,

    Serving = 2,

    /// <summary>Loading the state failed, or a write had an unknown outcome. The state must be reloaded from the log.</summary>
    Broken = 3,
}

internal enum OwnershipStep
{
    Stay = 0,

    /// <summary>Stop the coordinator, because this node no longer leads the segment.</summary>
    Release = 1,

    /// <summary>Stop any previous coordinator and load the state for the current segment.</summary>
    Load = 2,
}

/// <summary>
/// Decides when this node becomes or stops being a coordinator. The coordinator is the leader of the partition's open segment.
/// </summary>
internal static class OwnershipRules
{
    /// <summary>
    /// Returns the partition's open segment if this node leads it under its current incarnation (start counter), or null.
    /// </summary>
    public static SegmentMetadata? Held(ClusterMetadata state, PartitionMetadata partition, NodeIncarnation own)
    {
        SegmentMetadata last = partition.Last;
        return last.Status == SegmentStatus.Open && last.Leader == own
            && state.FindNode(own.Node) is { } node && node.CurrentIncarnation == own && node.Status != NodeStatus.Removed
            ? last
            : null;
    }

    /// <summary>Chooses the next lifecycle step.</summary>
    /// <param name="held">The open segment that this node leads, or null.</param>
    /// <param name="state">The current lifecycle state.</param>
    /// <param name="segment">The segment that the state refers to.</param>
    /// <param name="mayLoad">False during the backoff after a failure.</param>
    public static OwnershipStep Decide(SegmentNumber? held, OwnershipState state, SegmentNumber segment, bool mayLoad)
    {
        if (held is not { } number)
        {
            return state == OwnershipState.None ? OwnershipStep.Stay : OwnershipStep.Release;
        }

        // The backoff after a failure applies only to the same segment. For a new segment, the state is loaded immediately.
        bool isOther = number != segment;
        return state switch
        {
            OwnershipState.Loading or OwnershipState.Serving => isOther ? OwnershipStep.Load : OwnershipStep.Stay,
            _ => isOther || mayLoad ? OwnershipStep.Load : OwnershipStep.Stay,
        };
    }
}
