using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Placement;

public sealed class ZonePlacementTests
{
    [Theory]
    [InlineData("aabbcc", 3, 1)]
    [InlineData("aaaabc", 3, 1)]
    [InlineData("aaabbb", 3, 2)]
    [InlineData("aaabbbccc", 5, 2)]
    public void ForTopic_InZones_SpreadsEveryPartitionAndLeadsEvenly(string racks, int factor, int perZone)
    {
        ImmutableArray<SegmentAssignment> placed = SegmentPlacement.ForTopic(Facts(InZones(racks)), 2 * racks.Length, factor)!.Value;
        placed.ShouldAllBe(one => one.Replicas.Count == factor && LargestZone(racks, one.Replicas) == perZone);
        placed.CountBy(one => one.Leader).ShouldAllBe(leader => leader.Value == 2);
    }

    [Theory]
    [InlineData("aabc", NodeCondition.DiskSlow, false)]
    [InlineData("aabc", NodeCondition.BrokenLinks, false)]
    [InlineData("abcc", NodeCondition.Recovering, false)]
    [InlineData("----", NodeCondition.Recovering, false)]
    [InlineData("aabc", NodeCondition.Recovering, true)]
    public void ForTopic_WithAnUnhealthyNode_UsesItOnlyWhileRecoveringAsItsZonesOnlyFollower(string racks, NodeCondition state, bool isUsed)
    {
        NodeId node = new(4);
        ClusterHealth health = new() { Conditions = ClusterHealth.AllHealthy.Conditions.Add(node, state) };

        SegmentPlacement.ForTopic(Facts(InZones(racks)).Considering(health), 4, 3)!.Value
            .ShouldAllBe(one => one.Replicas.Count == 3 && one.Replicas.Contains(node) == isUsed && one.Leader.Node != node);
    }

    [Theory]
    [InlineData("---", 30, 2)]
    [InlineData("---", 20, 3)]
    [InlineData("aba", 20, 2)]
    public void Placement_WhenADiskIsGettingFull_PrefersAnotherUnlessZonesRequireIt(string racks, int freePercent, int expected)
    {
        PlacementFacts facts = Facts(InZones(racks)).Considering(WithFreeSpace(2, freePercent));
        SegmentPlacement.ForTopic(facts, 1, 2)!.Value[0].Replicas.ShouldBe(Nodes(1, expected));
        SegmentPlacement.ForRepair(facts, Nodes(1), 2).ShouldBe(Nodes(1, expected));
    }

    [Fact]
    public void Repair_WhileAReplicaIsBrieflyAway_CountsItsZone()
    {
        Scene scene = WithSegments("abcbc", On(1, 2, 3));
        scene.Does(new DrainNode(new NodeId(3), true));
        Repairs(scene, ClusterHealth.AllHealthy, down: [2]).ShouldHaveSingleItem().Wanted.ShouldBe(Nodes(1, 2, 5));
    }

    [Fact]
    public void Moves_ToAnUnavailableZone_WaitUntilItIsHealthy()
    {
        Scene scene = WithSegments("aabc", On(1, 2, 3));
        Settle(scene, ClusterHealth.AllHealthy, down: [4]).ShouldBe(0);
        Settle(scene, Recovering(4), down: []).ShouldBe(0);
        Settle(scene, WithFreeSpace(4, percent: 5), down: []).ShouldBe(0);

        Settle(scene, ClusterHealth.AllHealthy, down: []).ShouldBe(3);
        scene.Chain(1).Segments.ShouldAllBe(segment => LargestZone("aabc", segment.Replicas) == 1 && segment.Leader == Life(1));
        Settle(scene, ClusterHealth.AllHealthy, down: [4]).ShouldBe(0);
    }

    [Fact]
    public void Moves_InRandomLayouts_EndUnderFaultsAndReachTheBestSpreadWithout()
    {
        System.Random random = new(1);
        for (int run = 0; run < 100; run++)
        {
            string racks = new(random.GetItems<char>("aaabbc", random.Next(4, 9)));
            int[] nodes = [.. Enumerable.Range(1, racks.Length)];
            random.Shuffle(nodes);
            Scene scene = WithSegments(racks, On(nodes[..3]));

            Settle(scene, Recovering(nodes[random.Next(nodes.Length)]), down: [.. nodes.Where(_ => random.Next(4) == 0)]);
            Settle(scene, ClusterHealth.AllHealthy, down: []);

            int best = 4 - racks.Distinct().Count();
            scene.Chain(1).Segments.ShouldAllBe(one => one.Replicas.Count == 3 && LargestZone(racks, one.Replicas) == best, racks);
        }
    }

    /// <summary>Applies rollovers and repairs until none is due. Returns their number.</summary>
    private static int Settle(Scene scene, ClusterHealth health, long[] down)
    {
        for (int moves = 0; ; moves++)
        {
            moves.ShouldBeLessThan(10);
            SegmentMetadata open = scene.Chain(1).Last;
            OpenSegmentFacts[] led = down.Contains(open.Leader.Node.Value) ? [] : [new(Partition(1), open.Number, open.Epoch, 1, 1)];
            if (RolloverPolicy.Decide(scene.State, open.Leader, led, node => !down.Contains(node.Value), health: health) is [var roll])
            {
                scene.Does(new CompleteSeal(roll.Partition, roll.Segment, roll.Epoch, open.Leader, open.Base + 1, roll.Next));
            }
            else if (Repairs(scene, health, down) is [var move, ..])
            {
                scene.Does(new SetReplicas(Partition(1), move.Segment.Number, move.Expected, move.Wanted));
            }
            else
            {
                return moves;
            }
        }
    }

    private static ImmutableArray<ReplicaMove> Repairs(Scene scene, ClusterHealth health, long[] down) => RepairPolicy.Decide(
        scene.State, node => TimeSpan.FromSeconds(down.Contains(node.Value) ? 1 : 0), ReplicaRepair.AwayMax, 100, health: health);

    private static Scene WithSegments(string racks, SegmentAssignment assignment)
    {
        Scene scene = InZones(racks);
        scene.Does(Create("logs", assignment));
        scene.Does(Complete(Partition(1), 1, 1, assignment.Leader, 10, assignment));
        return scene;
    }

    private static PlacementFacts Facts(Scene scene) => PlacementFacts.From(scene.State, _ => true);

    private static int LargestZone(string racks, ReplicaSet replicas) =>
        replicas.Nodes.CountBy(node => racks[(int)node.Value - 1]).Max(zone => zone.Value);

    private static ClusterHealth Recovering(int node) =>
        new() { Conditions = ClusterHealth.AllHealthy.Conditions.Add(new NodeId(node), NodeCondition.Recovering) };

    private static ClusterHealth WithFreeSpace(int node, int percent) => new()
    {
        Disks = ClusterHealth.AllHealthy.Disks.Add(new NodeId(node), new(default, new DiskSpace(TotalBytes: 100, FreeBytes: percent))),
    };
}
