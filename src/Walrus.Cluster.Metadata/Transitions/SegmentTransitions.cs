namespace Walrus.Cluster.Metadata;

/// <summary>Applies replica changes and trims to sealed segments.</summary>
internal static class SegmentTransitions
{
    public static MetadataTransition SetReplicas(
        ClusterMetadata state, SetReplicas command, PartitionMetadata partition, SegmentMetadata segment)
    {
        MetadataResult? unchanged = !segment.IsSealed ? MetadataResult.Reject(MetadataError.SegmentNotSealed)
            : segment.IsSlot ? MetadataResult.Reject(MetadataError.InvalidValue)
            : segment.Replicas.Equals(command.Replicas) ? new MetadataResult(MetadataOutcome.AlreadyApplied)
            : !segment.Replicas.Equals(command.Expected) ? MetadataResult.Reject(MetadataError.ReplicasChanged)
            : !command.Replicas.Overlaps(command.Expected) ? MetadataResult.Reject(MetadataError.ReplicasDisjoint)
            : AssignmentRules.CheckReplicas(state, command.Replicas);
        if (unchanged is not null)
        {
            return MetadataTransition.Unchanged(state, unchanged with { Segment = segment });
        }

        SegmentMetadata changed = segment with { Replicas = command.Replicas };

        // If a slot (an empty segment reserved for compaction output) follows, give it the same replicas. Reassigning it separately would
        // copy no data, and could commit after a compaction pass has filled the slot.
        if (partition.Find(segment.Number.Next) is { IsSlot: true } slot)
        {
            partition = partition.With(slot with { Replicas = command.Replicas });
        }

        return MetadataTransition.Done(
            ReassignmentTransitions.Finish(state.With(command.Partition, partition.With(changed)), command.Partition),
            new MetadataResult(MetadataOutcome.Done) { Segment = changed },
            new ReplicasChanged(command.Partition, changed.Number, segment.Replicas, changed.Replicas));
    }

    public static MetadataTransition Trim(ClusterMetadata state, TrimSegments command, PartitionMetadata partition)
    {
        int through = command.Through.Value;
        MetadataResult? unchanged = through < SegmentNumber.First.Value || through > partition.Last.Number.Value
            ? MetadataResult.Reject(MetadataError.UnknownSegment)
            : through < partition.First.Number.Value ? new MetadataResult(MetadataOutcome.AlreadyApplied) { Segment = partition.First }
            : through == partition.Last.Number.Value
                ? MetadataResult.Reject(MetadataError.SegmentNotSealed) with { Segment = partition.Last }
            : null;
        if (unchanged is not null)
        {
            return MetadataTransition.Unchanged(state, unchanged);
        }

        through += partition.Find(command.Through.Next) is { IsSlot: true } ? 1 : 0;
        PartitionMetadata rest =
            partition with { Segments = partition.Segments.RemoveRange(0, through - partition.First.Number.Value + 1) };
        rest = (rest with { Trimmed = Math.Max(0, partition.Start - rest.First.Base) }).Tidied();
        return MetadataTransition.Done(
            state.With(command.Partition, rest),
            new MetadataResult(MetadataOutcome.Done) { Segment = rest.First },
            [.. StartTransition.Gone(command.Partition, partition, rest)]);
    }
}
