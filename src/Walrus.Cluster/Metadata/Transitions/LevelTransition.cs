using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>The cluster may hold more, and what is there gets what it lacks.</summary>
internal static class LevelTransition
{
    public static MetadataTransition Raise(ClusterMetadata state, RaiseLevel command)
    {
        MetadataResult answer = new(MetadataOutcome.AlreadyApplied) { Version = state.ConfigurationVersion };
        return command.Level <= state.Level
            ? MetadataTransition.Unchanged(state, answer)
            : MetadataTransition.Done(Raise(state, command.Level, command.Seed), answer with { Outcome = MetadataOutcome.Done }, new LevelRaised(command.Level));
    }

    /// <summary>Runs the migration of each level that <paramref name="state"/> has not reached yet, exactly once.</summary>
    public static ClusterMetadata Raise(ClusterMetadata state, FormatLevel level, Guid seed) =>
        (state.Level < FormatLevel.One ? AssignIds(state, seed) : state) with { Level = level };

    /// <summary>
    /// From level 1 on topics have an id among those of all clusters, and segments one of their own: those that are there get them in order. What else their
    /// records lack stays unknown. Producer ids go on at a random place, above all that were given out.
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
                partitions.Add(partition with { Segments = [.. partition.Segments.Select((segment, index) => segment with { Serial = first.After(index) })] });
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
