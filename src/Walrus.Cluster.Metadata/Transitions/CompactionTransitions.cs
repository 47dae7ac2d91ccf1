using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Applies the commands of log compaction (docs/internals/decisions/0032-log-compaction.md).</summary>
internal static class CompactionTransitions
{
    private static readonly MetadataResult Done = new(MetadataOutcome.Done);
    private static readonly MetadataResult AlreadyApplied = new(MetadataOutcome.AlreadyApplied);

    public static MetadataTransition Begin(
        ClusterMetadata state, BeginCompaction command, PartitionMetadata partition, SegmentMetadata slot)
    {
        CompactionState compaction = partition.Compaction;
        if (compaction.LastSlot == slot.Number && compaction.Pending?.Worker == command.Worker)
        {
            return MetadataTransition.Unchanged(state, AlreadyApplied);
        }

        MetadataResult? rejection = !state.Compacts(command.Partition.Topic) ? MetadataResult.Reject(MetadataError.NotCompacted)
            : !partition.CanCompactInto(slot) ? MetadataResult.Reject(MetadataError.SlotUnavailable)
            : AssignmentRules.Check(state, new SegmentAssignment(command.Worker, command.Replicas));
        PendingCompaction pending = new(command.Worker, partition.Start, command.Replicas);
        return rejection is null
            ? Update(state, command.Partition, partition, compaction with { LastSlot = slot.Number, Pending = pending })
            : MetadataTransition.Unchanged(state, rejection);
    }

    public static MetadataTransition Abort(ClusterMetadata state, AbortCompaction command, PartitionMetadata partition) =>
        partition.PendingOutput?.Number == command.Segment
            ? Update(state, command.Partition, partition, partition.Compaction with { Pending = null })
            : MetadataTransition.Unchanged(state, AlreadyApplied);

    public static MetadataTransition Complete(ClusterMetadata state, CompleteCompaction command, PartitionMetadata partition)
    {
        (CompactionState compaction, CompactionResult result) = (partition.Compaction, command.Result);
        if (compaction.Last?.Segment == command.Segment)
        {
            return MetadataTransition.Unchanged(state, AlreadyApplied);
        }

        if (partition.PendingOutput is not { } output || output.Number != command.Segment)
        {
            return MetadataTransition.Rejected(state, MetadataError.SlotUnavailable);
        }

        SegmentMetadata[] inputs = [.. partition.Segments.TakeWhile(input => input.Number != output.Number)];
        SealedSegmentStats facts = new(command.Bytes, TimesOf(inputs));
        bool isValid = facts.IsValid && result.Retained > 0 && result.Retained <= output.SealedLength
            && result.CleanEnd <= output.SealedEnd && command.TombstonesEnd <= result.CleanEnd;
        MetadataResult? rejection = !state.Compacts(command.Partition.Topic) ? MetadataResult.Reject(MetadataError.NotCompacted)
            : !isValid ? MetadataResult.Reject(MetadataError.InvalidValue)
            : AssignmentRules.CheckReplicas(state, output.Replicas);
        if (rejection is not null)
        {
            return MetadataTransition.Unchanged(state, rejection);
        }

        EntryTimestamp? since = command.KeepsTombstoneTime ? compaction.Tombstones?.Since : null;
        PartitionMetadata after = (partition with
        {
            Segments = partition.Segments.RemoveRange(0, output.Number.Value - partition.First.Number.Value)
                .SetItem(0, output with { Holes = output.SealedLength - result.Retained, Facts = facts }),
            Trimmed = partition.Start - output.Base,
            Compaction = compaction with
            {
                Pending = null,
                Last = result,
                Arrivals = state.Level >= FormatLevel.Three && facts.Times is not null
                    ? ArrivalTimes.Of(inputs.SelectMany(partition.ArrivalsOf))
                    : null,
                Tombstones = command.TombstonesEnd > Offset.Zero ? new TombstoneRange(command.TombstonesEnd, since) : null,
            },
        }).Tidied();
        return MetadataTransition.Done(state.With(command.Partition, after), Done, new PartitionCompacted(command.Partition, result));
    }

    public static MetadataTransition StartRetention(ClusterMetadata state, StartTombstoneRetention command, PartitionMetadata partition) =>
        partition.Compaction is { Tombstones: { Since: null } range, Last: { } last } compaction && last.Segment == command.Segment
            ? Update(state, command.Partition, partition, compaction with { Tombstones = range with { Since = command.Now } })
            : MetadataTransition.Unchanged(state, AlreadyApplied);

    public static MetadataTransition Request(ClusterMetadata state, RequestCompaction command)
    {
        if (state.FindTopic(command.Topic) is not { } topic || !state.Compacts(topic))
        {
            return MetadataTransition.Rejected(
                state, state.FindTopic(command.Topic) is null ? MetadataError.UnknownTopic : MetadataError.NotCompacted);
        }

        ImmutableArray<PartitionMetadata> partitions =
        [
            .. topic.Partitions.Select((partition, number) =>
                command.Ends.ElementAtOrDefault(number) is var end && end > partition.Compaction.RequestedEnd
                    ? partition with { Compaction = partition.Compaction with { RequestedEnd = end } }
                    : partition),
        ];
        return partitions.SequenceEqual(topic.Partitions)
            ? MetadataTransition.Unchanged(state, AlreadyApplied)
            : MetadataTransition.Done(state.With(topic with { Partitions = partitions }), Done);
    }

    /// <summary>
    /// Returns the first and last arrival time across the input segments. Returns null if the times of the newest non-empty input are
    /// unknown.
    /// </summary>
    private static SegmentTimes? TimesOf(IEnumerable<SegmentMetadata> inputs)
    {
        SegmentTimes?[] times = [.. inputs.Where(static input => input.SealedLength > 0).Select(static input => input.Facts.Times)];
        return times is [.., { } newest] ? newest with { First = times.Min(static known => known?.First)!.Value } : null;
    }

    private static MetadataTransition Update(ClusterMetadata state, PartitionId id, PartitionMetadata partition, CompactionState changed) =>
        MetadataTransition.Done(state.With(id, partition with { Compaction = changed }), Done);
}
