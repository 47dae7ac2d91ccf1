using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Advances log start offsets.</summary>
internal static class StartTransition
{
    /// <summary>The maximum number of partitions whose log start offsets can be advanced by a single metadata command.</summary>
    public const int StartsAtOnceMax = 10_000;

    public static MetadataTransition Advance(ClusterMetadata state, AdvanceStarts command)
    {
        if (!IsSound(command.Starts))
        {
            return MetadataTransition.Rejected(state, MetadataError.InvalidValue);
        }

        ImmutableArray<MetadataEvent>.Builder events = ImmutableArray.CreateBuilder<MetadataEvent>();
        ClusterMetadata after = state;
        long moved = 0;
        foreach (IGrouping<TopicId, PartitionStart> starts in command.Starts.GroupBy(static start => start.Partition.Topic))
        {
            if (state.FindTopic(starts.Key) is { } topic && Advance(topic, starts, events) is (var changed, > 0 and var count))
            {
                after = after.With(changed);
                moved += count;
            }
        }

        return moved == 0
            ? MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied))
            : new MetadataTransition(
                after with
                {
                    SegmentCount =
                        state.SegmentCount - events.OfType<SegmentsTrimmed>().Sum(gone => gone.Through.Value - gone.First.Value + 1L),
                },
                new MetadataResult(MetadataOutcome.Done) { Count = moved },
                events.ToImmutable());
    }

    /// <summary>Returns a <see cref="SegmentsTrimmed"/> event if whole segments were removed.</summary>
    public static ImmutableArray<MetadataEvent> Gone(PartitionId id, PartitionMetadata before, PartitionMetadata after) =>
        after.First.Number == before.First.Number
            ? []
            : [new SegmentsTrimmed(id, before.First.Number, new SegmentNumber(after.First.Number.Value - 1), after.Start)];

    private static bool IsSound(ImmutableArray<PartitionStart> starts) => starts.Length is > 0 and <= StartsAtOnceMax
        && starts.All(static start => start.Start.Value <= Offset.NumberMax)
        && starts.AscendBy(static start => start.Partition);

    /// <summary>Updates a topic's partitions together, so that the array is copied once.</summary>
    private static (TopicMetadata Topic, int Moved) Advance(
        TopicMetadata topic, IEnumerable<PartitionStart> starts, ImmutableArray<MetadataEvent>.Builder events)
    {
        ImmutableArray<PartitionMetadata>.Builder partitions = topic.Partitions.ToBuilder();
        int moved = 0;
        foreach (PartitionStart wanted in starts)
        {
            if (topic.Find(wanted.Partition.Number) is not { } partition || wanted.Start <= partition.Start)
            {
                continue;
            }

            PartitionMetadata rest = partition.From(wanted.Start);
            partitions[wanted.Partition.Number.Value] = rest;
            moved++;
            events.AddRange(Gone(wanted.Partition, partition, rest));

            if (rest.Trimmed > 0)
            {
                events.Add(new StartAdvanced(wanted.Partition, rest.Start));
            }
        }

        return (topic with { Partitions = partitions.ToImmutable() }, moved);
    }
}
