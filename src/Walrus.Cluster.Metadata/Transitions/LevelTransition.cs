using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Raises the format level and migrates the existing metadata.</summary>
internal static class LevelTransition
{
    public static MetadataTransition Raise(ClusterMetadata state, RaiseLevel command)
    {
        MetadataResult response = new(MetadataOutcome.AlreadyApplied) { Version = state.ConfigurationVersion };
        return command.Level <= state.Level
            ? MetadataTransition.Unchanged(state, response)
            : MetadataTransition.Done(
                Raise(state, command.Level, command.Seed),
                response with { Outcome = MetadataOutcome.Done },
                new LevelRaised(command.Level));
    }

    /// <summary>Runs the migration of each level that <paramref name="state"/> has not reached yet, exactly once.</summary>
    public static ClusterMetadata Raise(ClusterMetadata state, FormatLevel level, Guid seed) =>
        (state.Level < FormatLevel.One ? AssignIds(state, seed) : state) with { Level = level };

    /// <summary>
    /// The level 1 migration: assigns topic UUIDs and segment serials, and moves the next producer ID to a random higher value.
    /// </summary>
    private static ClusterMetadata AssignIds(ClusterMetadata state, Guid seed)
    {
        SegmentSerial next = SegmentSerial.First;
        ImmutableSortedDictionary<TopicId, TopicMetadata>.Builder topics = state.Topics.ToBuilder();
        foreach (TopicMetadata topic in state.Topics.Values)
        {
            ImmutableArray<PartitionMetadata>.Builder partitions = ImmutableArray.CreateBuilder<PartitionMetadata>(topic.Partitions.Length);
            foreach (PartitionMetadata partition in topic.Partitions)
            {
                SegmentSerial first = next;
                partitions.Add(
                    partition with
                    {
                        Segments = [.. partition.Segments.Select((segment, index) => segment with { Serial = first.After(index) })],
                    });
                next = next.After(partition.Segments.Count);
            }

            topics[topic.Id] = topic with { Uuid = ClusterSeed.UuidOf(seed, topic.Id), Partitions = partitions.MoveToImmutable() };
        }

        ProducerId producer = ClusterSeed.FirstProducer(seed);
        return state with
        {
            Seed = seed,
            Topics = topics.ToImmutable(),
            NextSerial = next,
            NextProducer = producer > state.NextProducer ? producer : state.NextProducer,
        };
    }
}
