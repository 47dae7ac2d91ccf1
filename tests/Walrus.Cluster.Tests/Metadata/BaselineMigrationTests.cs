using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class BaselineMigrationTests
{
    private static readonly RetentionBounds Hour = new(TimeSpan.FromHours(1), null);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Migration_OfAnOlderCluster_EndsAtTheBaseline_AndIsPublishedOnlyThen(int level)
    {
        Scene scene = Of(3, level);
        scene.Does(Create("logs", On(1, 2, 3)));
        MetadataFeed feed = new();
        feed.Restored(scene.State);
        (feed.State, feed.Replayed).ShouldBe((ClusterMetadata.Empty, scene.State));

        Migrate(scene);
        feed.Restored(scene.State);

        feed.State.Level.ShouldBe(FormatLevel.Baseline);
        feed.State.Topics.Values.ShouldHaveSingleItem().Uuid.ShouldNotBe(TopicUuid.None);
    }

    [Theory]
    [InlineData("compact")]
    [InlineData("compact,delete")]
    public void Migration_OfLevelOne_StartsNeitherCompactionNorRetention(string policy)
    {
        Scene scene = WithTopic(level: 1, policy);

        Migrate(scene);

        TopicMetadata topic = scene.State.Topics.Values.Single();
        scene.State.Compacts(topic).ShouldBeFalse();
        scene.State.SettingsOf(topic).Retention.ShouldBe(RetentionBounds.Keep);
        topic.Configuration.Retention.ShouldBe(Hour, "it applies again with the policy");
    }

    [Fact]
    public void Migration_OfALevelThatCompacts_ChangesNoTopic()
    {
        Scene scene = WithTopic(level: 2, "compact");
        TopicMetadata before = scene.State.Topics.Values.Single();

        Migrate(scene);

        scene.State.Topics.Values.Single().ShouldBe(before);
    }

    [Fact]
    public void Command_OfASlowNode_DoesNotUndoTheOperatorsChoice()
    {
        Scene scene = WithTopic(level: 1, "compact");
        TopicConfiguration compacted = scene.State.Topics.Values.Single().Configuration;
        MetadataCommand late = BaselineMigration.Next(scene.State, Seed)!;
        Migrate(scene);
        TopicMetadata topic = scene.State.Topics.Values.Single();
        scene.Does(new ConfigureTopic(topic.Id, topic.ConfigurationVersion, compacted));

        scene.Refuses(late, MetadataError.ConfigurationChanged);
    }

    private static Scene WithTopic(int level, string policy)
    {
        Scene scene = Of(1, level);
        ExtraTopicSettings extra = ExtraTopicSettings.None.With(ExtraTopicSettings.CleanupPolicy, policy)!;
        scene.Does(Create("table", On(1)) with { Configuration = new TopicConfiguration { Retention = Hour, Extra = extra } });
        return scene;
    }

    private static void Migrate(Scene scene)
    {
        while (BaselineMigration.Next(scene.State, Seed) is { } command)
        {
            scene.Does(command);
        }
    }
}
