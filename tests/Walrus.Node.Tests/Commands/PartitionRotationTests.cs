using System.Collections.Immutable;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Node.Tests.Commands;

public sealed class PartitionRotationTests
{
    [Fact]
    public void Next_OfATopic_GoesAroundItsPartitions()
    {
        PartitionRotation rotation = new();

        Enumerable.Range(0, 5).Select(_ => rotation.Next(Topic(1))).ShouldBe([0, 1, 0, 1, 0]);
    }

    [Fact]
    public void Next_OfMoreTopicsThanThereCanBeAtATime_KeepsNoMoreThanThat()
    {
        PartitionRotation rotation = new();

        for (int id = 1; id <= MetadataRules.TopicsMax + 1; id++)
        {
            rotation.Next(Topic(id)).ShouldBe(0);
        }

        rotation.Count.ShouldBeLessThanOrEqualTo(MetadataRules.TopicsMax);
    }

    private static TopicMetadata Topic(int id) => new()
    {
        Id = new TopicId(id),
        Name = new TopicName("any"),
        Configuration = TopicConfiguration.Default,
        ConfigurationVersion = ConfigurationVersion.First,
        Partitions = ImmutableArray.Create<PartitionMetadata>(null!, null!),
    };
}
