using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Rollover;

public sealed class RolloverPolicyTests
{
    private static readonly Func<NodeId, bool> All = _ => true;

    [Theory]
    [InlineData(9, 99, null)]
    [InlineData(10, 0, RolloverReason.Entries)]
    [InlineData(1, 100, RolloverReason.Bytes)]
    [InlineData(0, 1000, null)]
    public void Decide_ByLength_RollsAtTheThresholdAndNeverAnEmptySegment(long entries, long bytes, RolloverReason? reason)
    {
        Scene scene = Scene.Of(3);
        scene.Does(
            Create("logs", On(1, 2, 3)) with { Configuration = new TopicConfiguration { SegmentEntriesMax = 10, SegmentBytesMax = 100 } });
        ImmutableArray<RolloverDecision> decisions = RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, entries, bytes)], All);
        decisions.Select(decision => (RolloverReason?)decision.Reason).ShouldBe(reason is null ? [] : [reason]);
        if (reason is not null)
        {
            decisions[0].Next.ShouldBe(On(2, 1, 3));
        }
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(3, true)]
    public void Balancing_OfAnOverloadedNode_MovesCoordinatorsOnlyIfItHasTooMany(int coordinators, bool moves)
    {
        Scene scene = Scene.Of(3);
        scene.Does(Create(CursorTopic.Name.Value, [.. Enumerable.Repeat(On(1, 2, 3), coordinators)]));
        scene.Does(Create("logs", On(1, 2, 3), On(1, 2, 3), On(1, 2, 3)));

        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 0), Facts(2, 0)], All).Select(static decision => decision.Partition)
            .ShouldBe(moves ? [Partition(1), Partition(2)] : [Partition(2)]);
    }

    [Fact]
    public void Decide_SegmentsThatAreNotItsOwn_ArePassedOver()
    {
        Scene scene = Scene.Of(3);
        scene.Does(Create("logs", On(1, 2, 3)) with { Configuration = new TopicConfiguration { SegmentEntriesMax = 1 } });
        RolloverPolicy.Decide(scene.State, Life(2), [Facts(1, 5)], All).ShouldBeEmpty();
        RolloverPolicy.Decide(scene.State, Life(1, 2), [Facts(1, 5)], All).ShouldBeEmpty();
        RolloverPolicy.Decide(
            scene.State,
            Life(1),
            [Facts(1, 5) with { Epoch = Epoch(2) }, Facts(1, 5) with { Segment = Segment(2) }, Facts(2, 5)],
            All).ShouldBeEmpty();
        scene.Does(new BeginSeal(Partition(1), Segment(1), Epoch(1), Life(2)));
        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 5) with { Epoch = Epoch(2) }], All).ShouldBeEmpty();
    }

    [Fact]
    public void Decide_ADrainingLeader_HandsOnEvenEmptySegments()
    {
        Scene scene = Scene.Of(3);
        scene.Does(Create("logs", On(1, 2, 3)));
        scene.Does(new DrainNode(new NodeId(1), true));
        RolloverDecision decision = RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 0)], All).ShouldHaveSingleItem();
        (decision.Reason, decision.Next).ShouldBe((RolloverReason.LeaderDrains, On(2, 1, 3)));
    }

    [Fact]
    public void Decide_OnlyDrainingNodes_KeepWhatTheyHave()
    {
        Scene scene = Scene.Of(2);
        scene.Does(Create("logs", On(1, 2)));
        scene.Does(new DrainNode(new NodeId(1), true));
        scene.Does(new DrainNode(new NodeId(2), true));
        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 0)], All).ShouldBeEmpty();
    }

    [Fact]
    public void Decide_AReplicaThatDrainsOrIsMissing_RollsToOtherNodes()
    {
        Scene scene = Scene.Of(3);
        scene.Does(Create("logs", On(1, 2)));
        scene.Does(Create("more", On(1, 2, 3)));
        RolloverDecision missing = RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 0), Facts(2, 0)], All).ShouldHaveSingleItem();
        (missing.Partition, missing.Reason, missing.Next.Replicas).ShouldBe((Partition(1), RolloverReason.Replicas, Nodes(1, 2, 3)));
        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 0), Facts(2, 0)], node => node.Value != 3).ShouldBeEmpty();
        scene.Does(new DrainNode(new NodeId(2), true));
        RolloverPolicy.Decide(scene.State, Life(1), [Facts(2, 0)], All).ShouldBeEmpty("no other node can take the replica");
        scene.Does(Register(4));
        scene.Does(new ActivateNode(Life(4)));
        RolloverPolicy.Decide(scene.State, Life(1), [Facts(2, 0)], All).ShouldHaveSingleItem().Next.Replicas.ShouldBe(Nodes(1, 3, 4));
    }

    [Fact]
    public void Decide_FullSegmentWithTwoOfThreeNodesDraining_KeepsThreeReplicas()
    {
        Scene scene = Scene.Of(3);
        scene.Does(Create("logs", On(1, 2, 3)));
        scene.Does(new DrainNode(new NodeId(2), true));
        scene.Does(new DrainNode(new NodeId(3), true));

        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, TopicConfiguration.SegmentEntriesDefault)], All)
            .ShouldHaveSingleItem().Next.ShouldBe(On(1, 2, 3));
    }

    [Fact]
    public void Decide_SegmentThatSpansHalfOfTheOffsetsThatALossSkips_RollsOverWhateverItsLimit()
    {
        Scene scene = Scene.Of(1);
        scene.Does(Create("logs", On(1)) with { Configuration = new() { SegmentEntriesMax = PartitionLoss.SkippedOffsets } });

        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, PartitionLoss.SegmentSpanMax - 1)], All).ShouldBeEmpty();
        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, PartitionLoss.SegmentSpanMax)], All).ShouldHaveSingleItem();
    }

    [Fact]
    public void Decide_ALeaderOfMoreThanItsShare_HandsOnWithoutSwingingBack()
    {
        Scene scene = Scene.Of(3);
        for (int topic = 1; topic <= 30; topic++)
        {
            scene.Does(Create($"t{topic}", On(1, 2, 3)));
        }

        int rounds = 0;
        while (Round(scene) > 0)
        {
            (++rounds).ShouldBeLessThan(10);
        }

        ImmutableArray<PlacementCandidate> loads = PlacementFacts.From(scene.State, All).Candidates;
        (loads.Max(load => load.Leaderships) - loads.Min(load => load.Leaderships))
            .ShouldBeLessThanOrEqualTo(1 + SegmentPlacement.LeadershipSlackSegments);
    }

    [Fact]
    public void Decide_TidyingManySegments_TakesSomeInEachLook()
    {
        Scene scene = Scene.Of(2);
        int many = RolloverPolicy.TidyRolloversPerLookMax + 5;
        for (int topic = 1; topic <= many; topic++)
        {
            scene.Does(Create($"t{topic}", On(1, 2)));
        }

        scene.Does(new DrainNode(new NodeId(1), true));
        OpenSegmentFacts[] open = [.. Enumerable.Range(1, many).Select(topic => Facts(topic, 0))];
        RolloverPolicy.Decide(scene.State, Life(1), open, All).Length.ShouldBe(RolloverPolicy.TidyRolloversPerLookMax);
        OpenSegmentFacts[] full = [.. open.Select(facts => facts with { Entries = TopicConfiguration.SegmentEntriesDefault })];
        RolloverPolicy.Decide(scene.State, Life(1), full, All).Length.ShouldBe(many);
    }

    [Fact]
    public void Decide_AReplicaThatHasLostItsStore_IsAReasonToRollOver()
    {
        Scene scene = Scene.Of(3);
        scene.Does(Create("orders", On(1, 2, 3)));
        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 0)], All).ShouldBeEmpty();
        RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 0) with { HasReplicaLostItsStore = true }], All)
            .ShouldHaveSingleItem().Reason.ShouldBe(RolloverReason.Replicas);
    }

    [Fact]
    public void Decide_AFullDisk_HandsEverythingOnAtOnce_ToNodesWithRoom()
    {
        Scene scene = Scene.Of(3);
        int many = RolloverPolicy.TidyRolloversPerLookMax + 5;
        for (int topic = 1; topic <= many; topic++)
        {
            scene.Does(Create($"t{topic}", On(1, 2, 3)));
        }

        OpenSegmentFacts[] open = [.. Enumerable.Range(1, many).Select(topic => Facts(topic, 0))];
        ImmutableArray<RolloverDecision> decisions =
            RolloverPolicy.Decide(scene.State, Life(1), open, All, isFull: node => node.Value == 1);
        decisions.Length.ShouldBe(many);
        decisions.ShouldAllBe(decision => decision.Reason == RolloverReason.LeaderFull && decision.Next.Leader != Life(1));
        RolloverPolicy.Decide(scene.State, Life(1), open, All, isFull: All).ShouldBeEmpty("nobody has room");
        RolloverPolicy.Decide(scene.State, Life(1), open, node => node.Value == 1, isFull: node => node.Value == 1)
            .ShouldBeEmpty("nobody else answers");
    }

    /// <summary>The next disk may be full before another look, and then none of them could be rolled over any more.</summary>
    [Fact]
    public void Decide_ManySegmentsWithAFollowerThatIsFull_ReplacesItInAllOfThemAtOnce()
    {
        Scene scene = Scene.Of(5);
        int many = RolloverPolicy.TidyRolloversPerLookMax + 5;
        for (int topic = 1; topic <= many; topic++)
        {
            scene.Does(Create($"t{topic}", On(1, 2, 3)));
        }

        ImmutableArray<RolloverDecision> decisions = RolloverPolicy.Decide(
            scene.State, Life(1), [.. Enumerable.Range(1, many).Select(topic => Facts(topic, 0))], All, isFull: node => node.Value == 2);
        decisions.Length.ShouldBe(many);
        decisions.ShouldAllBe(decision =>
            decision.Reason == RolloverReason.FollowerFull && !decision.Next.Replicas.Contains(new NodeId(2)));
    }

    /// <summary>
    /// A second one would stop the segment: what was written could not be acknowledged any more, nor could it be rolled over.
    /// </summary>
    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    [InlineData(5, true)]
    public void Decide_AFollowerWithAFullDisk_IsReplacedWhereAnotherNodeHasRoom(int nodes, bool isReplaced)
    {
        Scene scene = Scene.Of(nodes);
        scene.Does(Create("orders", On(1, 2, 3)));
        ImmutableArray<RolloverDecision> decisions =
            RolloverPolicy.Decide(scene.State, Life(1), [Facts(1, 5)], All, isFull: node => node.Value == 2);
        decisions.Select(decision => decision.Reason).ShouldBe(isReplaced ? [RolloverReason.FollowerFull] : []);
        if (!isReplaced)
        {
            return;
        }

        SegmentAssignment next = decisions[0].Next;
        next.Replicas.Contains(new NodeId(2)).ShouldBeFalse();
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 5, next));
        RolloverPolicy.Decide(
            scene.State, next.Leader, [Facts(1, 0) with { Segment = Segment(2), Epoch = Epoch(2) }], All, isFull: node => node.Value == 2)
            .ShouldBeEmpty("once is enough");
    }

    /// <summary>
    /// What the leader alone has would have to be on one of them first: writers that do not wait for followers would be held up at each
    /// look, for nothing.
    /// </summary>
    [Theory]
    [InlineData(5, RolloverReason.FollowerFull)]
    [InlineData(TopicConfiguration.SegmentEntriesDefault, RolloverReason.Entries)]
    public void Decide_AllFollowersWithFullDisks_RollsOverOnlyWhatIsCommitted(long entries, RolloverReason reason)
    {
        Scene scene = Scene.Of(5);
        scene.Does(Create("orders", On(1, 2, 3)) with { Configuration = new TopicConfiguration { Acks = AckPolicy.Leader } });
        Decide(isStuck: false).ShouldHaveSingleItem().Reason.ShouldBe(reason);
        Decide(isStuck: true).ShouldBeEmpty();

        ImmutableArray<RolloverDecision> Decide(bool isStuck) =>
            RolloverPolicy.Decide(
                scene.State, Life(1), [Facts(1, entries) with { IsStuck = isStuck }], All, isFull: node => node.Value is 2 or 3);
    }

    /// <summary>
    /// Disks of one size fill up one soon after another. Whoever led on the last one with room would wait for the copies on the others:
    /// writers had no answer in place of an error.
    /// </summary>
    [Theory]
    [InlineData(2, AckPolicy.Quorum, 1, false)]
    [InlineData(3, AckPolicy.Quorum, 1, true)]
    [InlineData(3, AckPolicy.Quorum, 2, false)]
    [InlineData(3, AckPolicy.Leader, 2, true)]
    [InlineData(3, AckPolicy.Leader, 3, false)]
    [InlineData(5, AckPolicy.Quorum, 3, true)]
    public void Decide_WithAFullDisk_HandsOnOnlyWhereEntriesCanBeAcknowledged(int nodes, AckPolicy acks, int full, bool isHandedOn)
    {
        Scene scene = Scene.Of(nodes);
        int[] replicas = [.. Enumerable.Range(1, Math.Min(nodes, 3))];
        for (int topic = 1; topic <= 9; topic++)
        {
            scene.Does(Create($"t{topic}", On(replicas)) with { Configuration = new TopicConfiguration { Acks = acks } });
        }

        FullView view = new(scene.State, full);
        OpenSegmentFacts[] open = [.. Enumerable.Range(1, 9).Select(topic => Facts(topic, 1))];
        RolloverPolicy.Decide(scene.State, Life(1), open, All, isFull: view.IsFull).Length.ShouldBe(isHandedOn ? 9 : 0);
        RolloverPolicy.HasSuccessor(view, Partition(1)).ShouldBe(isHandedOn, "writers wait for just that");
    }

    [Fact]
    public void Decide_WhileAnotherDiskIsFull_LeavesItsLeadershipsAlone_AndGivesThemBackWhenItHasRoom()
    {
        Scene scene = Scene.Of(2);
        for (int topic = 1; topic <= 6; topic++)
        {
            scene.Does(Create($"t{topic}", On(1, 2)));
        }

        OpenSegmentFacts[] open = [.. Enumerable.Range(1, 6).Select(topic => Facts(topic, 0))];
        RolloverPolicy.Decide(scene.State, Life(1), open, All, isFull: node => node.Value == 2).ShouldBeEmpty();
        RolloverPolicy.Decide(scene.State, Life(1), open, All).ShouldNotBeEmpty();
    }

    [Theory]
    [InlineData(3, 2)]
    [InlineData(8, 6)]
    [InlineData(20, 15)]
    public void Decide_OnThreeNodesAtOnce_GivesAnIdleNodeOnlyItsShare(int each, int share)
    {
        Scene scene = Scene.Of(4);
        for (int topic = 0; topic < 3 * each; topic++)
        {
            scene.Does(Create($"t{topic}", On(1 + (topic % 3), 1 + ((topic + 1) % 3), 4)));
        }

        OpenSegmentFacts[] open = [.. Enumerable.Range(1, 3 * each).Select(topic => Facts(topic, 0))];

        Enumerable.Range(1, 3).SelectMany(node => RolloverPolicy.Decide(scene.State, Life(node), open, All))
            .Select(decision => decision.Next.Leader).ShouldBe(Enumerable.Repeat(Life(4), share));
    }

    /// <summary>Every node looks once and rolls what it should.</summary>
    private static int Round(Scene scene)
    {
        int rolled = 0;
        for (int node = 1; node <= 3; node++)
        {
            IEnumerable<OpenSegmentFacts> open = LeaseSet.Of(scene.State, Life(node)).Leases.Values
                .Select(lease => new OpenSegmentFacts(lease.Partition, lease.Segment, lease.Epoch, 0, 0));
            foreach (RolloverDecision decision in RolloverPolicy.Decide(scene.State, Life(node), open, All))
            {
                SegmentMetadata segment = scene.State.FindPartition(decision.Partition)!.Last;
                decision.Reason.ShouldBe(RolloverReason.Balance);
                scene.Does(
                    Complete(
                        decision.Partition,
                        segment.Number.Value,
                        (int)segment.Epoch.Value,
                        segment.Leader,
                        segment.Base.Value,
                        decision.Next));
                rolled++;
            }
        }

        return rolled;
    }

    private static OpenSegmentFacts Facts(int topic, long entries, long bytes = 0) =>
        new(Partition(topic), Segment(1), Epoch(1), entries, bytes);

    /// <summary>What node 1 knows when all answer, and the first so many have full disks.</summary>
    private sealed class FullView(ClusterMetadata state, int full) : IClusterView
    {
        public NodeIncarnation Own => Life(1);

        public ClusterMetadata State => state;

        public bool IsLive(NodeId node) => true;

        public bool IsFull(NodeId node) => node.Value <= full;

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
