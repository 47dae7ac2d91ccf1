using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Security;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.View;

/// <summary>Who answers, and who of them may be given something.</summary>
public sealed class ClusterViewTests
{
    /// <summary>
    /// Each node that came back was given segments to lead at once, in its former life: they stood still until they had been taken away
    /// from it again.
    /// </summary>
    [Fact]
    public void Placement_ANodeThatStartedAgain_GetsNothingBeforeTheMetadataKnowsThatLife()
    {
        Scene scene = Scene.Of(3);
        MetadataFeed feed = new();
        PeerLiveness liveness = new();
        ClusterView view = new(Life(1), feed, liveness);
        feed.Restored(scene.State);
        liveness.Connected(Identity(Life(2)), PeerLane.Urgent);
        liveness.Connected(Identity(Life(3)), PeerLane.Urgent);
        Eligible(view).ShouldBe([Life(1), Life(2), Life(3)]);

        liveness.Disconnected(new NodeId(2), PeerLane.Urgent, LinkEndReason.Broken, 0);
        liveness.Connected(Identity(Life(2, incarnation: 2)), PeerLane.Urgent);

        view.IsLive(new NodeId(2)).ShouldBeTrue();
        Eligible(view).ShouldBe([Life(1), Life(3)]);

        scene.Does(Register(2, incarnation: 2));
        feed.Restored(scene.State);

        Eligible(view).ShouldBe([Life(1), Life(2, incarnation: 2), Life(3)]);
    }

    [Theory]
    [InlineData("level")]
    [InlineData("nodes")]
    [InlineData("access")]
    [InlineData("secret")]
    public void SettingsChangedAsync_TopicThenSettingChanges_CompletesOnlyForTheSetting(string setting)
    {
        Scene scene = Scene.Of(3);
        MetadataFeed feed = new();
        ClusterView view = new(Life(1), feed, new PeerLiveness());
        ClusterMetadata seen = scene.State;
        feed.Restored(seen);
        Task changed = view.SettingsChangedAsync(seen, CancellationToken.None);

        feed.Restored(seen with { NextTopic = new TopicId(seen.NextTopic.Value + 1) });
        changed.IsCompleted.ShouldBeFalse();
        view.SettingsChangedAsync(seen, CancellationToken.None).IsCompleted.ShouldBeFalse();

        feed.Restored(setting switch
        {
            "level" => seen with { Level = new FormatLevel(seen.Level.Value + 1) },
            "nodes" => seen with { Nodes = seen.Nodes.Remove(new NodeId(3)) },
            "access" => seen with { Access = seen.Access with { Mode = AccessMode.Required } },
            _ => seen with { Secret = ClusterSecret.Generate() },
        });
        changed.IsCompleted.ShouldBeTrue();
        view.SettingsChangedAsync(seen, CancellationToken.None).IsCompleted.ShouldBeTrue();
    }

    [Fact]
    public void FailedOver_RolloverAndFailovers_NamesOnlyTheExcludedLeaderBeforeTheStateChanges()
    {
        Scene scene = Scene.Of(3);
        MetadataFeed feed = new();
        List<(NodeIncarnation Leader, SegmentStatus Visible)> raised = [];
        feed.FailedOver = leader => raised.Add((leader, feed.State.FindPartition(Partition(1))!.Last.Status));

        Apply(Create("orders", On(1, 2, 3)));
        Apply(Complete(Partition(1), segment: 1, epoch: 1, Life(1), end: 5, On(2, 3)));
        Apply(new BeginSeal(Partition(1), Segment(2), Epoch(2), Life(3)));
        Apply(Complete(Partition(1), segment: 2, epoch: 3, Life(3), end: 9, On(3, 1)));
        Apply(new BeginSeal(Partition(1), Segment(3), Epoch(4), Life(2)));
        Apply(Complete(Partition(1), segment: 3, epoch: 5, Life(2), end: 9, On(2, 3)));

        raised.ShouldBe([(Life(2), SegmentStatus.Sealing)]);

        void Apply(MetadataCommand command)
        {
            IReadOnlyList<MetadataEvent> events = scene.Does(command);
            feed.Applied(feed.State, scene.State, [.. events]);
        }
    }

    private static IEnumerable<NodeIncarnation> Eligible(ClusterView view) =>
        PlacementFacts.From(view.State, view.CanLead).Candidates.Select(candidate => candidate.Incarnation);

    private static PeerIdentity Identity(NodeIncarnation life) =>
        new(Home, life.Node, life.Incarnation, new PeerAddress("127.0.0.1", 6000));
}
