using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Records reassignments. Each partition's leader begins them with a rollover, and repair moves the rest.</summary>
internal static class ReassignmentTransitions
{
    public static MetadataTransition Request(ClusterMetadata state, ReassignPartitions command)
    {
        if (state.FindTopic(command.Topic) is not { IsInternal: false } topic)
        {
            return MetadataTransition.Rejected(state, MetadataError.UnknownTopic);
        }

        ImmutableSortedDictionary<PartitionId, RequestedReplicas> table = state.Reassignments;
        foreach ((PartitionNumber number, ImmutableArray<NodeId> nodes) in command.Partitions)
        {
            if (topic.Find(number) is not { } partition)
            {
                return MetadataTransition.Rejected(state, MetadataError.UnknownPartition);
            }

            PartitionId id = new(topic.Id, number);
            if (nodes.IsEmpty)
            {
                table = table.GetValueOrDefault(id) is { IsPending: true } ? table.Remove(id) : table;
                continue;
            }

            if (ReplicaSet.TryCreate(nodes) is not { } replicas)
            {
                return MetadataTransition.Rejected(state, MetadataError.InvalidValue);
            }

            if (AssignmentRules.CheckReplicas(state, replicas) is { } rejection)
            {
                return MetadataTransition.Unchanged(state, rejection);
            }

            RequestedReplicas requested = new(nodes, IsPending: true) { SetsFactor = command.SetsFactor };
            requested = requested with { IsPending = !requested.AreMetBy(partition.Last) };
            table = table.SetItem(id, requested with { IsFinished = HasArrived(state, partition, requested) });
        }

        ClusterMetadata after = state with { Reassignments = table };
        if (command.Partitions.Select(one => table.GetValueOrDefault(new PartitionId(topic.Id, one.Number)))
            .FirstOrDefault(static requested => requested is { IsPending: false }) is { } met)
        {
            after = FollowFactor(after, topic, met);
        }

        return ReferenceEquals(table, state.Reassignments) && ReferenceEquals(after.Topics, state.Topics)
            ? MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied))
            : MetadataTransition.Done(after, new MetadataResult(MetadataOutcome.Done));
    }

    /// <summary>Finishes the partition's reassignment if all of its sealed segments are on the requested replicas.</summary>
    public static ClusterMetadata Finish(ClusterMetadata state, PartitionId id) =>
        state.Reassignments.GetValueOrDefault(id) is { IsFinished: false } requested
        && HasArrived(state, state.FindPartition(id)!, requested)
            ? state with { Reassignments = state.Reassignments.SetItem(id, requested with { IsFinished = true }) }
            : state;

    /// <summary>
    /// Completes the partition's reassignment if its new segment is on the requested replicas. The next leader change releases the leader.
    /// </summary>
    public static ClusterMetadata Complete(ClusterMetadata state, PartitionId id, SegmentMetadata opened)
    {
        switch (state.Reassignments.GetValueOrDefault(id))
        {
            case { IsPending: true } requested when requested.AreMetBy(opened):
                state = state with { Reassignments = state.Reassignments.SetItem(id, requested with { IsPending = false }) };
                return FollowFactor(state, state.Topics[id.Topic], requested);
            case { IsPending: false, IsLeaderReleased: false } finished when opened.Origin.Change != LeaderChange.None:
                return state with { Reassignments = state.Reassignments.SetItem(id, finished with { IsLeaderReleased = true }) };
            default:
                return state;
        }
    }

    private static bool HasArrived(ClusterMetadata state, PartitionMetadata partition, RequestedReplicas requested) =>
        state.Level >= FormatLevel.Five && !requested.IsPending && ReplicaSet.TryCreate(requested.Nodes) is { } assigned
        && partition.Segments.FindLast(segment => ReassignmentProgress.IsMisplaced(segment, assigned)) is null;

    /// <summary>Raises the factor with the first partition that has more replicas, and lowers it with the last that has fewer.</summary>
    private static ClusterMetadata FollowFactor(ClusterMetadata state, TopicMetadata topic, RequestedReplicas met)
    {
        (int wanted, int factor) = (met.Nodes.Length, state.SettingsOf(topic).ReplicationFactor);
        bool follows = met.SetsFactor && wanted != factor && (wanted > factor || Enumerable.Range(0, topic.Partitions.Length).All(number =>
            state.Reassignments.GetValueOrDefault(topic.PartitionId(number)) is { IsPending: false } one && one.Nodes.Length == wanted));
        ConfigureTopic change = new(topic.Id, topic.ConfigurationVersion, topic.Configuration with { ReplicationFactor = wanted });
        return follows ? TopicTransitions.Configure(state, change).State : state;
    }
}
