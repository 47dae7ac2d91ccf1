using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Keeps the result of <see cref="ReplicaAssignments.FindUnderAssigned()"/> current. Not thread-safe.</summary>
internal sealed class UnderAssignedIndex
{
    private readonly Dictionary<PartitionId, SegmentId[]> _segments = [];
    private ClusterMetadata _seen = ClusterMetadata.Empty;

    /// <summary>Visits only the partitions that have changed since the last call, unless a node or a setting has changed.</summary>
    public SegmentId[] Update(ClusterMetadata state)
    {
        IEnumerable<PartitionId> changed = state.PartitionsChangedSince(_seen);
        if (MayChangeEveryPartition(state))
        {
            _segments.Clear();
            changed = state.Partitions().Select(static item => item.Id);
        }

        ReplicaAssignments assignments = new(state);
        foreach (PartitionId partition in changed)
        {
            SegmentId[] found = [.. assignments.FindUnderAssigned(partition)];
            if (found.Length > 0)
            {
                _segments[partition] = found;
            }
            else
            {
                _ = _segments.Remove(partition);
            }
        }

        _seen = state;
        return [.. _segments.Values.SelectMany(static segments => segments)];
    }

    private bool MayChangeEveryPartition(ClusterMetadata state) =>
        !ReferenceEquals(state.Nodes, _seen.Nodes)
        || !ReferenceEquals(state.Configuration, _seen.Configuration)
        || state.TopicsChangedSince(_seen).Any(static topic =>
            topic.Before is not null && !ReferenceEquals(topic.Before.Configuration, topic.Now.Configuration));
}
