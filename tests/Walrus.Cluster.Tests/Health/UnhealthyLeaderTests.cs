using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Health;

/// <summary>Node 1 leads the first partition.</summary>
public sealed class UnhealthyLeaderTests
{
    [Theory]
    [InlineData(1, SealReason.LeaderDiskFault, 1, 2, 3)]
    [InlineData(1, SealReason.LeaderDiskFault, 1, 2)]
    [InlineData(1, null, 1)]
    [InlineData(2, null, 1, 2, 3)]
    [InlineData(2, SealReason.FollowersUnreachable, 1, 2)]
    public void Failover_WithOneSlowDisk_StartsOnlyIfItHelps(int slow, SealReason? expected, params int[] replicas) =>
        FailoverReason(WithPartition(3, replicas), With(NodeCondition.DiskSlow, slow)).ShouldBe(expected);

    [Fact]
    public void Failover_WhenEverySegmentWouldNeedTheSlowDisk_DoesNotStart() =>
        FailoverReason(WithPartition(2, 1, 2), With(NodeCondition.DiskSlow, 2)).ShouldBeNull();

    [Theory]
    [InlineData(null, 2)]
    [InlineData(null, 4, 5)]
    [InlineData(SealReason.FollowersUnreachable, 2, 3)]
    public void Failover_WhenTheLeaderLosesLinks_StartsOnlyIfItCannotCommit(SealReason? expected, params int[] lost)
    {
        ClusterHealth health = With(NodeCondition.BrokenLinks, 1) with
        {
            BrokenLinks = [.. lost.Select(node => NodeLink.Between(new NodeId(1), new NodeId(node)))],
        };

        FailoverReason(WithPartition(5, 1, 2, 3), health).ShouldBe(expected);
    }

    [Theory]
    [InlineData(NodeCondition.DiskSlow, 2L, 1)]
    [InlineData(NodeCondition.BrokenLinks, 3L, 1, 2)]
    [InlineData(NodeCondition.BrokenLinks, null, 1, 2, 3)]
    [InlineData(NodeCondition.Recovering, null, 1)]
    public void Rollover_OfAnUnhealthyLeader_HandsOverOnlyToAHealthierNode(NodeCondition condition, long? successor, params int[] nodes) =>
        NextLeader(With(condition, nodes), records: 1).ShouldBe(successor);

    [Fact]
    public void Rollover_OfAFullSegment_SkipsARecoveringNode() => NextLeader(With(NodeCondition.Recovering, 2), long.MaxValue).ShouldBe(3);

    [Fact]
    public void Rollover_OfAnUnhealthyLeader_ChoosesTheLeastLoadedNode()
    {
        Scene scene = Of(3);
        scene.Does(Create("orders", On(1, 2, 3), On(2, 1, 3)));
        OpenSegmentFacts open = new(Partition(1), Segment(1), Epoch(1), Entries: 1, Bytes: 0);

        RolloverPolicy.Decide(scene.State, Life(1), [open], _ => true, health: With(NodeCondition.DiskSlow, 1))
            .ShouldHaveSingleItem().Next.Leader.ShouldBe(Life(3));
    }

    [Fact]
    public void Balance_TowardsARecoveredNode_MovesAShareOfEachTopic()
    {
        Scene scene = Of(2);
        scene.Does(Create("orders", [.. Enumerable.Repeat(On(1, 2), 9)]));
        scene.Does(Create("invoices", [.. Enumerable.Repeat(On(1, 2), 9)]));
        IEnumerable<OpenSegmentFacts> open =
            scene.State.Partitions().Select(item => new OpenSegmentFacts(item.Id, Segment(1), Epoch(1), Entries: 1, Bytes: 0));

        RolloverPolicy.Decide(scene.State, Life(1), open, _ => true)
            .CountBy(decision => decision.Partition.Topic).Select(moved => moved.Value).ShouldBe([4, 4]);
    }

    private static ClusterHealth With(NodeCondition condition, params int[] nodes) =>
        new() { Conditions = nodes.ToImmutableSortedDictionary(node => new NodeId(node), _ => condition) };

    private static ClusterMetadata WithPartition(int nodes, params int[] replicas)
    {
        Scene scene = Of(nodes);
        scene.Does(Create("orders", On(replicas)));
        return scene.State;
    }

    private static SealReason? FailoverReason(ClusterMetadata state, ClusterHealth health) =>
        FailoverPolicy.Decide(state, _ => TimeSpan.Zero, placement: PlacementFacts.From(state, _ => true).Considering(health))
            .Select(segment => (SealReason?)segment.Reason)
            .SingleOrDefault();

    private static long? NextLeader(ClusterHealth health, long records)
    {
        OpenSegmentFacts open = new(Partition(1), Segment(1), Epoch(1), records, Bytes: 0);
        return RolloverPolicy.Decide(WithPartition(3, 1, 2, 3), Life(1), [open], _ => true, health: health)
            .SingleOrDefault()?.Next.Leader.Node.Value;
    }
}
