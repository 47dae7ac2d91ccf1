using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>A reassignment first moves the open segment, and then the sealed ones.</summary>
internal static class ReassignmentProgress
{
    /// <summary>
    /// Returns the nodes on which all of a partition's segments belong. Returns null without a reassignment, until its first step is done,
    /// and if a drain, a removal or another replication factor has overruled it.
    /// </summary>
    public static ReplicaSet? FindAssigned(ClusterMetadata state, PartitionId id)
    {
        if (state.Reassignments.GetValueOrDefault(id) is not { IsPending: false } requested
            || !requested.Nodes.All(node => state.FindNode(node) is { Status: NodeStatus.Alive }))
        {
            return null;
        }

        int factor = state.SettingsOf(state.Topics[id.Topic]).ReplicationFactor;
        int count = requested.Nodes.Length;
        bool fits = count == factor
            || (count < factor && count == state.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive));
        return fits ? ReplicaSet.TryCreate(requested.Nodes) : null;
    }

    /// <summary>Returns the sealed segments for which an unfinished reassignment still waits.</summary>
    public static IEnumerable<SegmentMetadata> FindMisplaced(ClusterMetadata state, PartitionId id) =>
        state.Reassignments.GetValueOrDefault(id) is { IsFinished: false } && FindAssigned(state, id) is { } assigned
            ? state.FindPartition(id)!.Segments.Where(segment => IsMisplaced(segment, assigned))
            : [];

    /// <summary>True until the open segment and all sealed ones are on the requested nodes.</summary>
    public static bool IsOngoing(ClusterMetadata state, PartitionId id) =>
        state.Reassignments.GetValueOrDefault(id) is { IsPending: true } || FindMisplaced(state, id).Any();

    /// <summary>
    /// Returns the active nodes that the partition has left, completed with requested ones. Returns none unless sealed segments are still
    /// moving. They move oldest first, so the newest has the former replicas.
    /// </summary>
    public static ImmutableArray<NodeId> FindWayBack(ClusterMetadata state, PartitionId id)
    {
        if (FindMisplaced(state, id).LastOrDefault() is not { } newest)
        {
            return [];
        }

        ImmutableArray<NodeId> requested = state.Reassignments[id].Nodes;
        IEnumerable<NodeId> former = newest.Replicas.Nodes.Where(node => state.FindNode(node) is { Status: NodeStatus.Alive });
        return [.. former.OrderBy(requested.Contains).Union(requested).Take(requested.Length)];
    }

    /// <summary>A slot moves with the segment before it, and a remote segment has no replicas.</summary>
    public static bool IsMisplaced(SegmentMetadata segment, ReplicaSet assigned) =>
        segment is { IsSealed: true, IsSlot: false, IsRemote: false } && !segment.Replicas.Equals(assigned);
}
