using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Partitions begin later.</summary>
internal static class StartTransition
{
    public static MetadataTransition Advance(ClusterMetadata state, AdvanceStarts command)
    {
        if (!IsSound(command))
        {
            return MetadataTransition.Refused(state, MetadataRefusal.InvalidValue);
        }

        ImmutableArray<MetadataEvent>.Builder events = ImmutableArray.CreateBuilder<MetadataEvent>();
        ClusterMetadata after = state;
        long moved = 0;
        for (int at = 0; at < command.Starts.Length;)
        {
            TopicId id = command.Starts[at].Partition.Topic;
            int next = at + 1;
            while (next < command.Starts.Length && command.Starts[next].Partition.Topic == id)
            {
                next++;
            }

            if (state.FindTopic(id) is { } topic)
            {
                (TopicMetadata changed, int count) = Advance(topic, command.Starts.AsSpan()[at..next], events);
                after = count > 0 ? after.With(changed) : after;
                moved += count;
            }

            at = next;
        }

        return moved == 0
            ? MetadataTransition.Unchanged(state, new MetadataResult(MetadataOutcome.AlreadyApplied))
            : new MetadataTransition(
                after with { SegmentCount = state.SegmentCount - events.OfType<SegmentsTrimmed>().Sum(gone => gone.Through.Value - gone.First.Value + 1L) },
                new MetadataResult(MetadataOutcome.Done) { Count = moved },
                events.ToImmutable());
    }

    /// <summary>The event for the segments that went as a whole; nothing when none did.</summary>
    public static ImmutableArray<MetadataEvent> Gone(PartitionId id, PartitionMetadata before, PartitionMetadata after) => after.First.Number == before.First.Number
        ? []
        : [new SegmentsTrimmed(id, before.First.Number, new SegmentNumber(after.First.Number.Value - 1), after.Start)];

    private static bool IsSound(AdvanceStarts command)
    {
        ImmutableArray<PartitionStart> starts = command.Starts;
        for (int i = 0; i < starts.Length; i++)
        {
            if (starts[i].Start.Value > Limits.MetadataNumberMax || (i > 0 && starts[i].Partition <= starts[i - 1].Partition))
            {
                return false;
            }
        }

        return starts.Length is > 0 and <= Limits.StartsAtOnceMax;
    }

    /// <summary>All partitions of a topic at once: each change of one copies the list of them.</summary>
    private static (TopicMetadata Topic, int Moved) Advance(TopicMetadata topic, ReadOnlySpan<PartitionStart> starts, ImmutableArray<MetadataEvent>.Builder events)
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
