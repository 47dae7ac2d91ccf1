using Walrus.Cluster.Metadata;
using Walrus.Testing;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class TopicChangesTests
{
    /// <summary>Rare creations and deletions let the list reach its maximum length.</summary>
    [Theory]
    [InlineData(30)]
    [InlineData(4 * TopicChanges.LengthMax)]
    public void PartitionsChangedSince_AnyOtherVersion_MatchesAFullComparison(int stepsPerDeletion) => Seeds.Run(3, seed =>
    {
        System.Random random = new(seed);
        Scene scene = Scene.Of(1);
        scene.Does(Scene.Create("logs", Scene.On(1), Scene.On(1)));
        TopicMetadata template = scene.State.Topics[new TopicId(1)];
        List<ClusterMetadata> versions = [scene.State];
        for (int step = 1; step <= 3 * TopicChanges.LengthMax; step++)
        {
            // Some versions branch off from an earlier one.
            ClusterMetadata parent = random.Next(20) == 0 ? Recent() : versions[^1];
            TopicMetadata topic = template with { Id = new TopicId(random.Next(1, 9)) };
            PartitionId id = topic.PartitionId(random.Next(2));
            ClusterMetadata state = parent.FindPartition(id) is not { } partition ? parent.With(topic)
                : random.Next(stepsPerDeletion) == 0 ? parent with { Topics = parent.Topics.Remove(topic.Id) }
                : parent.With(id, partition with { Trimmed = step });
            ClusterMetadata other = Recent();

            state.PartitionsChangedSince(other).ShouldBe(Compare(other, state));
            other.PartitionsChangedSince(state).ShouldBe(Compare(state, other));
            versions.Add(state);
        }

        ClusterMetadata Recent() => versions[Math.Max(0, versions.Count - random.Next(1, 10))];
    });

    private static IEnumerable<PartitionId> Compare(ClusterMetadata before, ClusterMetadata after) =>
        after.Partitions().Concat(before.Partitions()).Select(static one => one.Id).Distinct()
            .Where(id => !ReferenceEquals(before.FindPartition(id), after.FindPartition(id)));
}
