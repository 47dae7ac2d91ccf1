using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Rollover;

public sealed class StableLeaderTests
{
    private static readonly OpenSegmentFacts Used = new(Partition(1), Segment(1), Epoch(1), 0, 0) { HasKafkaClients = true };

    [Theory]
    [InlineData(10, false, RolloverReason.Entries, 2)]
    [InlineData(0, true, RolloverReason.Replicas, 1)]
    public void Decide_ForAPartitionWithKafkaClients_KeepsAHealthyLeader(
        long records, bool hasLostReplica, RolloverReason reason, int native)
    {
        Scene scene = Of(3);
        scene.Does(Create("logs", On(1, 2, 3)) with { Configuration = new TopicConfiguration { SegmentEntriesMax = 10 } });
        OpenSegmentFacts open = Used with { Entries = records, HasReplicaLostItsStore = hasLostReplica };

        Decide(scene, open).ShouldBe((reason, Life(1)));
        Decide(scene, open with { HasKafkaClients = false }).ShouldBe((reason, Life(native)));
    }

    [Fact]
    public void Decide_ForAPartitionWithKafkaClients_StillBalancesAndDrains()
    {
        Scene scene = Of(3);
        scene.Does(Create("logs", [.. Enumerable.Repeat(On(1, 2, 3), 6)]));
        Decide(scene, Used).ShouldBe((RolloverReason.Balance, Life(2)));

        scene.Does(new DrainNode(new NodeId(1), IsDraining: true));
        Decide(scene, Used).ShouldBe((RolloverReason.LeaderDrains, Life(2)));
    }

    [Fact]
    public void Decide_WhenANodeReturns_LeavesItsShareOfLeadershipsToBalancing()
    {
        Scene scene = Of(3);
        scene.Does(Create("kafka", On(2, 1)));
        scene.Does(Create("idle", On(2, 1)));
        OpenSegmentFacts idle = new(Partition(2), Segment(1), Epoch(1), 0, 0);

        RolloverPolicy.Decide(scene.State, Life(2), [Used, idle], static _ => true)
            .Select(static decision => (decision.Reason, decision.Next.Leader, decision.Next.Replicas.Count))
            .ShouldBe([(RolloverReason.Replicas, Life(2), 3), (RolloverReason.Replicas, Life(2), 3)]);
    }

    [Theory]
    [InlineData(4, 1, false, 1)]
    [InlineData(4, 2, false, 2)]
    [InlineData(4, 1, true, 2)]
    [InlineData(3, 1, false, 2)]
    public void Seal_FromLevelFour_RaisesTheLeaderEpochOnlyForANewLeaderOrAFailover(int level, int next, bool isFailover, int epoch)
    {
        Scene scene = Of(3, level);
        scene.Does(Create("logs", On(1, 2, 3)));
        if (isFailover)
        {
            scene.Does(new BeginSeal(Partition(1), Segment(1), Epoch(1), Life(1)));
        }

        scene.Does(Complete(Partition(1), 1, isFailover ? 2 : 1, Life(1), 10, On(next, 3)));

        SnapshotCodec.Read(scene.Snapshot())!.FindPartition(Partition(1))!.Last.LeaderEpoch.ShouldBe(new LeaderEpoch(epoch));
    }

    [Fact]
    public void KafkaPartitions_OfADeletedTopic_AreRemoved()
    {
        Scene scene = Of(1);
        scene.Does(Create("deleted", On(1)));
        scene.Does(Create("kept", On(1)));
        scene.Does(new DeleteTopic(new TopicId(1)));
        KafkaPartitions used = new();
        PartitionId[] partitions = [Partition(1), Partition(2), Partition(3)];
        Array.ForEach(partitions, used.Add);

        used.RemoveDeleted(scene.State);

        partitions.Select(used.Contains).ShouldBe([false, true, true], "The third topic is newer than this metadata.");
    }

    private static (RolloverReason Reason, NodeIncarnation Leader) Decide(Scene scene, OpenSegmentFacts open)
    {
        RolloverDecision decision = RolloverPolicy.Decide(scene.State, Life(1), [open], static _ => true).ShouldHaveSingleItem();
        return (decision.Reason, decision.Next.Leader);
    }
}
