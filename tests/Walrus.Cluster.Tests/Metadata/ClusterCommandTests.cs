using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class ClusterCommandTests
{
    private static readonly ClusterConfiguration Other = new(TopicSettings.Default with { SegmentEntriesMax = 10 });

    [Fact]
    public void FoundCluster_Twice_IsAlreadySo_AndAnotherIdIsRefused()
    {
        Scene scene = new();
        scene.Does(new BootstrapCluster(Home, Other)).ShouldBe([new ClusterFounded(Home)]);
        scene.IsAlreadyApplied(new BootstrapCluster(Home, ClusterConfiguration.Default));
        scene.State.Configuration.ShouldBe(Other);
        scene.Refuses(new BootstrapCluster(new ClusterId(new Guid(1, 0, 0, new byte[8])), Other), MetadataError.WrongCluster);
    }

    [Fact]
    public void FoundCluster_WithoutAnIdOrWithABadConfiguration_IsRefused()
    {
        Scene scene = new();
        scene.Refuses(new BootstrapCluster(ClusterId.None, Other), MetadataError.InvalidValue);
        scene.Refuses(
            new BootstrapCluster(Home, new ClusterConfiguration(TopicSettings.Default with { ReplicationFactor = 0 })),
            MetadataError.InvalidConfiguration);
    }

    [Fact]
    public void AnyCommand_BeforeTheClusterIsFounded_IsRefused()
    {
        Scene scene = new();
        scene.Refuses(Register(1), MetadataError.NotFounded);
        scene.Refuses(Create("logs", On(1)), MetadataError.NotFounded);
        scene.Refuses(new TrimSegments(Partition(1), Segment(1)), MetadataError.NotFounded);
    }

    [Fact]
    public void SetClusterConfiguration_OfAnOldVersion_IsRefusedWithThePresentOne()
    {
        Scene scene = Scene.Of(1);
        scene.Does(new SetClusterConfiguration(ConfigurationVersion.First, Other)).ShouldHaveSingleItem()
            .ShouldBeOfType<ClusterConfigured>();
        scene.IsAlreadyApplied(new SetClusterConfiguration(ConfigurationVersion.First, Other)).Version
            .ShouldBe(new ConfigurationVersion(2));
        scene.Refuses(
            new SetClusterConfiguration(ConfigurationVersion.First, ClusterConfiguration.Default), MetadataError.ConfigurationChanged)
            .Version.ShouldBe(new ConfigurationVersion(2));
        scene.Refuses(
            new SetClusterConfiguration(
                new ConfigurationVersion(2), new ClusterConfiguration(TopicSettings.Default with { SegmentBytesMax = 0 })),
            MetadataError.InvalidConfiguration);
    }

    [Fact]
    public void SettingsOf_ATopic_FollowTheDefaultsWhereItSaysNothing()
    {
        Scene scene = Scene.Of(1);
        scene.Does(Create("logs", On(1)) with { Configuration = new TopicConfiguration { Acks = AckPolicy.Leader } });
        scene.Does(new SetClusterConfiguration(ConfigurationVersion.First, Other));
        TopicMetadata topic = scene.State.FindTopic(new TopicName("logs"))!;
        scene.State.SettingsOf(topic).ShouldBe(Other.TopicDefaults with { Acks = AckPolicy.Leader });
    }

    /// <summary>
    /// The positions of all consumers lie in one. In a cluster whose topics have one copy unless told otherwise, a lost disk took a part of
    /// them along, and no cursor of that part moved again.
    /// </summary>
    [Theory]
    [InlineData(1, TopicConfiguration.ReplicationFactorDefault)]
    [InlineData(NodeId.ReplicationFactorMax, NodeId.ReplicationFactorMax)]
    public void SettingsOf_AnInternalTopic_HaveEnoughCopiesWhateverTheDefaultIs(int byDefault, int copies)
    {
        Scene scene = Scene.Of(1);
        scene.Does(Create(CursorTopic.Name.Value, On(1)) with { Configuration = CursorTopic.Configuration });
        scene.Does(new SetClusterConfiguration(
            ConfigurationVersion.First, new ClusterConfiguration(TopicSettings.Default with { ReplicationFactor = byDefault })));
        scene.State.SettingsOf(scene.State.FindTopic(CursorTopic.Name)!).ReplicationFactor.ShouldBe(copies);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(NodeId.ReplicationFactorMax, true)]
    [InlineData(NodeId.ReplicationFactorMax + 1, false)]
    [InlineData(0, false)]
    public void Configuration_ReplicationFactorAtTheBound_IsValid(int copies, bool valid) =>
        new TopicConfiguration { ReplicationFactor = copies }.IsValid.ShouldBe(valid);

    [Fact]
    public void Configuration_EachFieldOutOfRange_IsInvalid()
    {
        new TopicConfiguration { SegmentEntriesMax = Offset.NumberMax }.IsValid.ShouldBeTrue();
        new TopicConfiguration { SegmentEntriesMax = Offset.NumberMax + 1 }.IsValid.ShouldBeFalse();
        new TopicConfiguration { SegmentBytesMax = 0 }.IsValid.ShouldBeFalse();
        new TopicConfiguration { Acks = (AckPolicy)3 }.IsValid.ShouldBeFalse();
        new TopicConfiguration { Retention = new RetentionBounds(TimeSpan.Zero, null) }.IsValid.ShouldBeFalse();
        new TopicConfiguration { Retention = new RetentionBounds(EntryTimestamp.RetentionAgeMax, 1) }.IsValid.ShouldBeTrue();
        new TopicConfiguration { Retention = new RetentionBounds(EntryTimestamp.RetentionAgeMax + TimeSpan.FromDays(1), 1) }
            .IsValid.ShouldBeFalse();
        new TopicConfiguration { Retention = new RetentionBounds(null, 0) }.IsValid.ShouldBeFalse();
        TopicSettings.Default.ReplicationFactor.ShouldBe(TopicConfiguration.ReplicationFactorDefault);
        TopicSettings.Default.SegmentBytesMax.ShouldBe(TopicSettings.SegmentBytesDefault);
        TopicSettings.Default.IsValid.ShouldBeTrue();
    }
}
