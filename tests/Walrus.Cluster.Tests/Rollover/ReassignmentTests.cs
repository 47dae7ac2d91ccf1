using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Rollover;

public sealed class ReassignmentTests
{
    private readonly Scene _scene = Of(4);

    public ReassignmentTests() => _scene.Does(Create("logs", On(1, 2, 3)));

    [Fact]
    public void Reassignment_ToANodeThatIsDown_WaitsAndThenRollsOverOnce()
    {
        _scene.Do(To(4, 3, 1));
        _scene.Restore(_scene.Index, _scene.Snapshot());

        Decide(down: 4).ShouldBeEmpty();
        Describe(down: 4).ShouldBe("1 3 2 4 | 1 3 2");
        Decide().ShouldHaveSingleItem().Next.ShouldBe(On(4, 1, 3));

        _scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, On(4, 1, 3)));
        _scene.State.Reassignments[Partition(1)].IsPending.ShouldBeFalse();
        _scene.IsAlreadyApplied(To(4, 3, 1));
        Describe().ShouldBe("4 3 1 2 | 4 3 1");
        Repair(_scene).ShouldBe([Nodes(1, 3, 4)]);
        Describe().ShouldBe("4 3 1 | 4 3 1");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void Reassignment_ToMoreReplicas_HasAllInSyncOnlyWhenItEnds(int sealedLength)
    {
        Scene scene = Of(3, level: 5);
        scene.Does(Create("logs", On(2, 1)) with { Configuration = new TopicConfiguration { ReplicationFactor = 2 } });
        scene.Do(To(3, 2, 1) with { SetsFactor = true });
        scene.Does(Complete(Partition(1), 1, 1, Life(2), sealedLength, On(3, 2, 1)));

        ReassignmentProgress.IsOngoing(scene.State, Partition(1)).ShouldBeTrue();
        InSync().Length.ShouldBe(2);

        Repair(scene);

        ReassignmentProgress.IsOngoing(scene.State, Partition(1)).ShouldBeFalse();
        InSync().Length.ShouldBe(3);

        NodeId[] InSync() => PartitionReplicas.Of(scene.State, Partition(1), 3, new NodeId(3), static _ => true, []).InSync;
    }

    [Fact]
    public void Reassignment_ThatIsCancelledOrWhoseTopicIsDeleted_LeavesNothing()
    {
        _scene.Do(To(4, 3, 1));
        _scene.Do(To());
        Decide().ShouldBeEmpty();

        _scene.Do(To(4, 3, 1));
        _scene.Does(new DeleteTopic(Partition(1).Topic));
        _scene.State.Reassignments.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 3)]
    public void Reassignment_ToFewerReplicas_LowersTheFactorOnlyWhenAllPartitionsHaveMoved(bool isCancelled, int factor)
    {
        _scene.Does(Create("two", On(1, 2, 3), On(1, 2, 3)));
        (PartitionId first, PartitionId second) = (Partition(2), Partition(2) with { Number = new PartitionNumber(1) });
        _scene.Do(new ReassignPartitions(first.Topic, [new(first.Number, [new(1)]), new(second.Number, [new(4)])], SetsFactor: true));
        _scene.Does(Complete(first, 1, 1, Life(1), 0, On(1)));
        _scene.Restore(_scene.Index, _scene.Snapshot());
        Factor().ShouldBe(3);
        DecideFirst().ShouldBeEmpty();

        _scene.Do(isCancelled
            ? new ReassignPartitions(first.Topic, [new(second.Number, [])])
            : Complete(second, 1, 1, Life(1), 0, On(4)));

        Factor().ShouldBe(factor);
        DecideFirst().Select(static decision => decision.Next.Replicas.Count).ShouldBe(isCancelled ? [3] : []);

        int Factor() => _scene.State.SettingsOf(_scene.State.Topics[first.Topic]).ReplicationFactor;

        ImmutableArray<RolloverDecision> DecideFirst() =>
            RolloverPolicy.Decide(_scene.State, Life(1), [new(first, Segment(2), Epoch(2), 0, 0)], static _ => true);
    }

    [Fact]
    public void Balancing_OfAnOverloadedNode_LeavesAReassignedPartition()
    {
        _scene.Does(Create("busy", [.. Enumerable.Repeat(On(1, 2, 3), 9)]));
        Decide().ShouldHaveSingleItem().Reason.ShouldBe(RolloverReason.Balance);

        _scene.Do(To(1, 3, 2));

        Decide().ShouldBeEmpty();
    }

    [Fact]
    public void Reassignment_ToAnUnknownNode_IsRejected() => _scene.Refuses(To(1, 2, 9), MetadataError.UnknownNode);

    [Fact]
    public void Reassignment_ToFewerNodesThanTheFactor_IsNotCarriedOut()
    {
        _scene.Do(To(4));

        Decide().ShouldBeEmpty();
    }

    [Fact]
    public void InSync_WhileARetainedSegmentLacksAReplica_OmitsTheSpare()
    {
        _scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, On(1, 2, 4)));

        Describe().ShouldBe("1 2 4 | 1 2 4");
        Describe(down: 3).ShouldBe("1 2 4 | 1 2");
        Describe(down: 3, (Segment(1), new NodeId(1)), (Segment(1), new NodeId(2))).ShouldBe("1 2 4 | ");
        Describe(down: 0, (Segment(1), new NodeId(2))).ShouldBe("1 2 4 | 1 2");
    }

    [Fact]
    public void InSync_WithALaggingFollowerAndAnotherIncompleteReplica_OmitsTheFollower()
    {
        _scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, On(1, 2, 3)));

        Describe(down: 0, (Segment(1), new NodeId(2)), (Segment(2), new NodeId(3))).ShouldBe("1 2 3 | 1 2");
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void Reassignment_OfOneReplica_IsOngoingUntilTheSealedSegmentHasMoved(int level)
    {
        Scene scene = MovedFromOneToTwo(level);
        ReassignmentProgress.IsOngoing(scene.State, Partition(1)).ShouldBeTrue();
        Repair(scene, down: 2).ShouldBeEmpty();

        Repair(scene).ShouldBe([Nodes(1, 2), Nodes(2)]);

        ReassignmentProgress.IsOngoing(scene.State, Partition(1)).ShouldBeFalse();
    }

    [Fact]
    public void FinishedReassignment_AfterAnOutage_ReturnsItsSegmentsAndIsNotOngoing()
    {
        Scene scene = MovedFromOneToTwo(level: 5);
        Repair(scene);
        scene.Restore(scene.Index, scene.Snapshot());

        scene.Does(Complete(Partition(1), 2, 2, Life(2), 20, On(3)));
        scene.Does(Complete(Partition(1), 3, 3, Life(3), 30, On(2)));

        ReassignmentProgress.IsOngoing(scene.State, Partition(1)).ShouldBeFalse();
        Repair(scene).ShouldBe([Nodes(2, 3), Nodes(2)]);
    }

    [Fact]
    public void WayBack_WhileSealedSegmentsMove_IsTheFormerNode()
    {
        Scene scene = MovedFromOneToTwo(level: 5);
        ReassignmentProgress.FindWayBack(scene.State, Partition(1)).ShouldBe([new NodeId(1)]);

        scene.Does(new SetReplicas(Partition(1), Segment(1), Nodes(1), Nodes(1, 2)));
        ReassignmentProgress.FindWayBack(scene.State, Partition(1)).ShouldBe([new NodeId(1)]);

        Repair(scene);
        ReassignmentProgress.FindWayBack(scene.State, Partition(1)).ShouldBeEmpty();
    }

    [Fact]
    public void Reassignment_ToANodeThatThenDrains_IsOverruled()
    {
        Scene scene = MovedFromOneToTwo(level: 5);

        scene.Does(new DrainNode(new NodeId(2), true));

        ReassignmentProgress.IsOngoing(scene.State, Partition(1)).ShouldBeFalse();
        Repair(scene).ShouldBeEmpty();
    }

    [Fact]
    public void Replicas_OfASegmentThatOpenedWhileNodesWereDown_AreAsManyAsTheFactor()
    {
        _scene.Does(Complete(Partition(1), 1, 1, Life(1), 0, On(2, 1)));

        Describe(down: 4).ShouldBe("2 1 4 | 2 1");
    }

    private static Scene MovedFromOneToTwo(int level)
    {
        Scene scene = Of(3, level);
        scene.Does(Create("logs", On(1)) with { Configuration = new TopicConfiguration { ReplicationFactor = 1 } });
        scene.Do(To(2));
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, On(2)));
        return scene;
    }

    /// <summary>Commits the moves of sealed segments until none is planned, and returns their targets.</summary>
    private static List<ReplicaSet> Repair(Scene scene, int down = 0)
    {
        List<ReplicaSet> targets = [];
        while (RepairPolicy.Decide(scene.State, Silence, ReplicaRepair.AwayMax, movesMax: 1) is [var move] && targets.Count < 10)
        {
            scene.Does(new SetReplicas(move.Segment.Partition, move.Segment.Number, move.Expected, move.Wanted));
            targets.Add(move.Wanted);
        }

        return targets;

        TimeSpan Silence(NodeId node) => TimeSpan.FromSeconds(node.Value == down ? 1 : 0);
    }

    private static ReassignPartitions To(params int[] nodes) =>
        new(Partition(1).Topic, [new(Partition(1).Number, [.. nodes.Select(static node => new NodeId(node))])]);

    private ImmutableArray<RolloverDecision> Decide(int down = 0) =>
        RolloverPolicy.Decide(_scene.State, Life(1), [new(Partition(1), Segment(1), Epoch(1), 0, 0)], node => node.Value != down);

    private string Describe(int down = 0, params (SegmentNumber, NodeId)[] incomplete)
    {
        NodeId leader = _scene.State.FindPartition(Partition(1))!.Last.Leader.Node;
        PartitionReplicas replicas = PartitionReplicas.Of(_scene.State, Partition(1), 3, leader, node => node.Value != down, incomplete);
        return $"{string.Join(' ', replicas.All)} | {string.Join(' ', replicas.InSync)}";
    }
}
