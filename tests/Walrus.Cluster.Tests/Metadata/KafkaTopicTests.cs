using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

/// <summary>What Kafka's clients want of topics beyond what the text protocol has.</summary>
public sealed class KafkaTopicTests
{
    private readonly Scene _scene = Scene.Of(2, level: 1);

    [Fact]
    public void AddPartitions_BehindThoseThatAreThere_OpensTheirFirstSegments()
    {
        _scene.Does(Create("logs", On(1)));
        _scene.Does(new AddPartitions(new TopicId(1), 1, [On(2), On(1, 2)])).ShouldBe(
            [new SegmentOpened(Partition(1, 1), _scene.Chain(1, 1).Last), new SegmentOpened(Partition(1, 2), _scene.Chain(1, 2).Last)]);
        _scene.State.SegmentCount.ShouldBe(3);
        _scene.State.FindTopic(new TopicId(1))!.Partitions.Select(partition => partition.Last.Serial).Distinct().Count().ShouldBe(3);
    }

    [Fact]
    public void AddPartitions_AfterSomebodyElseDidSo_IsRefused()
    {
        _scene.Does(Create("logs", On(1)));
        _scene.Does(new AddPartitions(new TopicId(1), 1, [On(2)]));
        _scene.Refuses(new AddPartitions(new TopicId(1), 1, [On(2)]), MetadataError.PartitionCountDiffers).Count.ShouldBe(2);
        _scene.Refuses(new AddPartitions(new TopicId(1), 2, []), MetadataError.InvalidPartitionCount);
        _scene.Refuses(new AddPartitions(new TopicId(9), 2, [On(1)]), MetadataError.UnknownTopic);
    }

    [Theory]
    [InlineData("compact", true)]
    [InlineData("compact,delete", false)]
    public void Retention_OfACompactedTopic_AppliesOnlyWithDelete(string policy, bool keepsAll)
    {
        ExtraTopicSettings compact = ExtraTopicSettings.TryCreate([KeyValuePair.Create(ExtraTopicSettings.CleanupPolicy, policy)])!;
        _scene.Does(
            Create("logs", On(1)) with
            {
                Configuration = new TopicConfiguration { Retention = new RetentionBounds(TimeSpan.FromHours(1), null), Extra = compact },
            });
        _scene.State.SettingsOf(_scene.State.FindTopic(new TopicId(1))!).Retention
            .ShouldBe(keepsAll ? RetentionBounds.Keep : new RetentionBounds(TimeSpan.FromHours(1), null));
    }

    [Theory]
    [InlineData("a", "b", true)]
    [InlineData("", "b", false)]
    [InlineData("a=", "b", false)]
    [InlineData("a", "b\n", false)]
    [InlineData("a", "ü", false)]
    public void KeptSettings_OfANameAndAValue_AreThoseThatComeBack(string name, string value, bool isKept)
    {
        ExtraTopicSettings? kept = ExtraTopicSettings.TryCreate([KeyValuePair.Create(name, value)]);
        (kept is not null).ShouldBe(isKept);
        if (kept is not null)
        {
            ExtraTopicSettings.TryParse(kept.Text).ShouldBe(kept);
            kept.Find(name).ShouldBe(value);
        }
    }
}
