using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class LevelTests
{
    private static readonly FormatLevel Unknown = new(FormatLevel.Newest.Value + 1);

    [Fact]
    public void RotateSecret_FromLevelThree_IsAppliedOnceAndSurvivesASnapshot()
    {
        Scene scene = Scene.Of(1, level: 2);
        scene.Does(new CreateSecret(Peers.ClusterSecret.Generate()));
        scene.Does(new ConfirmSecret(new NodeId(1)));
        RotateSecret rotate = new(1, Peers.ClusterSecret.Generate());
        scene.Refuses(rotate, MetadataError.UnknownCommand);
        scene.Does(new RaiseLevel(FormatLevel.Three, Seed));

        scene.Does(rotate);

        scene.IsAlreadyApplied(rotate);
        scene.State.PeerAuthentication!.Accepted.Count.ShouldBe(2);
        ClusterMetadata restored = SnapshotCodec.Read(scene.Snapshot()).ShouldNotBeNull();
        restored.PeerAuthentication.ShouldBe(scene.State.PeerAuthentication);
    }

    [Fact]
    public void RaiseLevel_OfACluster_IsDoneOnceAndSurvivesASnapshot()
    {
        Scene scene = Scene.Of(2, level: 0);
        scene.State.Level.ShouldBe(FormatLevel.First);

        scene.Does(new RaiseLevel(new FormatLevel(1), Seed)).ShouldBe([new LevelRaised(new FormatLevel(1))]);
        scene.IsAlreadyApplied(new RaiseLevel(new FormatLevel(1), Guid.Empty));
        scene.IsAlreadyApplied(new RaiseLevel(new FormatLevel(1), Seed));

        ClusterMetadata restored = SnapshotCodec.Read(scene.Snapshot()).ShouldNotBeNull();
        (restored.Level, restored.Seed).ShouldBe((new FormatLevel(1), Seed));
    }

    [Fact]
    public void FoundCluster_WithALevel_BeginsThere()
    {
        Scene scene = new();
        scene.Does(new BootstrapCluster(Home, ClusterConfiguration.Default) { Level = FormatLevel.Newest, Seed = Seed });
        (scene.State.Level, scene.State.Seed).ShouldBe((FormatLevel.Newest, Seed));
    }

    /// <summary>All nodes work out the same, and two clusters with the same topics do not.</summary>
    [Fact]
    public void RaiseLevel_OfAClusterWithTopics_GivesThemIdsAndKeepsWhatTheyHave()
    {
        Scene scene = Scene.Of(2, level: 0);
        scene.Does(Create("a", On(1, 2), On(2)));
        scene.Does(Create("b", On(1)));
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 300, On(2, 1)));
        scene.Do(new ReserveProducers(7));
        Scene other = Scene.Of(2, level: 0);
        other.Restore(scene.Index, scene.Snapshot());

        scene.Does(new RaiseLevel(new FormatLevel(1), Seed));
        other.Does(new RaiseLevel(new FormatLevel(1), Home.Value));

        TopicUuid[] ids = [.. scene.State.Topics.Values.Concat(other.State.Topics.Values).Select(topic => topic.Uuid)];
        ids.Distinct().Count().ShouldBe(4);
        scene.State.Partitions().SelectMany(item => item.Partition.Segments).Select(segment => segment.Serial.Value).ShouldBe([1, 2, 3, 4]);
        SegmentMetadata old = scene.Chain(1).First;
        (old.SealedEntries, old.Facts, old.LeaderEpoch.Value).ShouldBe((300, SealedSegmentStats.Unknown, 1));
        scene.Do(new ReserveProducers(1)).Count.ShouldBeGreaterThan(1L << 40);
        scene.Do(new ReserveProducers(1)).Count.ShouldNotBe(other.Do(new ReserveProducers(1)).Count);
        scene.Does(Complete(Partition(1), 2, 2, Life(2), 301, On(1))).Count.ShouldBe(2);
        scene.Chain(1).Last.Serial.ShouldBe(new SegmentSerial(5));
    }

    [Fact]
    public void RaiseLevel_FromOneToTwo_KeepsTopicIdsSegmentSerialsAndProducerIds()
    {
        Scene scene = Scene.Of(2, level: 1);
        scene.Does(Create("a", On(1, 2), On(2)));
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 300, On(2, 1)));
        ClusterMetadata before = scene.State;

        scene.Does(new RaiseLevel(FormatLevel.Two, Home.Value));

        ClusterMetadata after = SnapshotCodec.Read(scene.Snapshot()).ShouldNotBeNull();
        (after.Level, after.Seed, after.NextProducer).ShouldBe((FormatLevel.Two, before.Seed, before.NextProducer));
        after.Topics.Values.Select(topic => topic.Uuid).ShouldBe(before.Topics.Values.Select(topic => topic.Uuid));
        after.Partitions().SelectMany(item => item.Partition.Segments).Select(segment => segment.Serial.Value).ShouldBe([1, 3, 2]);
    }

    [Fact]
    public void CreateTopic_WithOneRetentionLimit_StoresWhichOneFromLevelTwo()
    {
        TopicConfiguration forever =
            TopicConfiguration.Default.WithRetention(RetentionLimits.Age, RetentionBounds.Keep, RetentionBounds.Keep);
        RetentionBounds later = new(TimeSpan.FromHours(1), 5);
        CreateTopic command = Create("a", On(1)) with { Configuration = forever };
        Scene.Of(1, level: 1).Refuses(command, MetadataError.UnknownCommand);
        Scene scene = Scene.Of(1, level: 2);

        scene.Does(command);

        SnapshotCodec.Read(scene.Snapshot())!.Topics.Values.Single().Configuration.RetentionOver(later).ShouldBe(new(null, 5));
    }

    [Fact]
    public void FirstEpochs_BeyondTheNamesThatTheyRemember_NeverGoBack()
    {
        Scene scene = Scene.Of(2, level: 2);
        scene.Does(Create("a", On(1, 2)));
        TopicMetadata young = scene.State.Topics.Values.Single();
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 300, On(2, 1)));
        scene.Does(new DeleteTopic(young.Id));

        FirstEpochs epochs = Enumerable.Range(0, FirstEpochs.NamesMax).Aggregate(
            SnapshotCodec.Read(scene.Snapshot())!.FirstEpochs,
            (before, index) => before.AfterDeleting(young with { Name = new($"t{index}") }));

        (epochs.Deleted.Count, epochs.Of(young.Name).Value).ShouldBe((0, 3));
    }

    /// <summary>A proposer that has not heard of the level yet gives none.</summary>
    [Fact]
    public void CreateTopic_AtLevel1_HasTheIdThatCameWithItOrOneOfTheSeed()
    {
        Scene scene = Scene.Of(1, level: 1);
        TopicUuid own = TopicUuid.Of(Home.Value);
        scene.Does(Create("a", On(1)) with { Uuid = own });
        scene.Does(Create("b", On(1)));
        scene.State.Topics.Values.Select(topic => topic.Uuid).ShouldBe([own, ClusterSeed.UuidOf(Seed, new TopicId(2))]);
    }

    [Theory]
    [InlineData("00000000-0000-0000-0000-000000000000")]
    [InlineData("00000000-0000-0000-0000-000000000001")]
    [InlineData("fbffffff-ffff-ffff-ffff-ffffffffffff")]
    public void TopicUuid_OfAnyNumber_IsOneThatKafkaTakes(string random)
    {
        TopicUuid id = TopicUuid.Of(new Guid(random));
        id.Value.ShouldNotBe(new Guid("00000000-0000-0000-0000-000000000000"));
        id.Value.ShouldNotBe(new Guid("00000000-0000-0000-0000-000000000001"));
        (id.ToString().Length, id.ToString()[0]).ShouldSatisfyAllConditions(
            text => text.Item1.ShouldBe(22), text => text.Item2.ShouldNotBe('-'));
    }

    /// <summary>Builds of the first level do not read such names, or take them for their own.</summary>
    [Theory]
    [InlineData("orders", 0)]
    [InlineData("__walrus_cursors", 0)]
    [InlineData("a/b", 1)]
    [InlineData("тема", 1)]
    [InlineData("__consumer_offsets", 1)]
    public void CreateTopic_WithANameOfAnyWord_NeedsLevel1AndSurvivesASnapshot(string name, int level)
    {
        CreateTopic command = Create(name, On(1));
        CommandLevels.LevelOf(command).ShouldBe(new FormatLevel(level));
        CommandLevels.LevelOf(command with { Uuid = TopicUuid.Of(Seed) }).ShouldBe(FormatLevel.One);

        Scene scene = Scene.Of(1, level: 1);
        scene.Does(command);
        SnapshotCodec.Read(scene.Snapshot()).ShouldNotBeNull().Topics.Values.Single().Name.Value.ShouldBe(name);
    }

    /// <summary>Whatever it answered, from here on it would understand the log otherwise than the others.</summary>
    [Fact]
    public void Apply_ALevelThatTheBuildDoesNotKnow_StopsTheMachineWithWords()
    {
        Scene scene = Scene.Of(1, level: 0);
        ClusterMetadata before = scene.State;
        Should.Throw<MetadataLevelException>(() => scene.Do(new RaiseLevel(Unknown, Seed))).Message
            .ShouldContain($"format level {Unknown}");
        Should.Throw<MetadataLevelException>(() =>
            new Scene().Do(new BootstrapCluster(Home, ClusterConfiguration.Default) { Level = Unknown }));
        scene.State.ShouldBeSameAs(before);
    }

    [Fact]
    public void Restore_ASnapshotOfANewerLevel_StopsTheMachineWithWords()
    {
        Scene scene = Scene.Of(1, level: 0);
        byte[] newer = [.. "WMDS"u8, 3, (byte)Unknown.Value, 1, 2, 3];
        Should.Throw<MetadataLevelException>(() => scene.Restore(100, newer)).Message.ShouldContain($"format level {Unknown}");
    }

    [Fact]
    public void MayPropose_ALevelThatTheBuildDoesNotKnow_IsNotProposed()
    {
        CommandLevels.MayPropose(new RaiseLevel(FormatLevel.Newest, Seed), FormatLevel.First).ShouldBeTrue();
        CommandLevels.MayPropose(new RaiseLevel(Unknown, Seed), FormatLevel.Newest).ShouldBeFalse();
    }
}
