using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Rollover;

public sealed class LeaderRuleTests
{
    private const int Full = 10;

    private readonly Scene _scene = Of(3, level: 5);

    public LeaderRuleTests()
    {
        _scene.Does(new SetRack(Life(1), "west"));
        _scene.Does(new SetRack(Life(2), "east"));
        _scene.Does(new SetRack(Life(3), "east"));
        _scene.Does(Create("orders", On(1, 2)) with { Configuration = new() { SegmentEntriesMax = Full, ReplicationFactor = 2 } });
    }

    private SegmentMetadata Open => _scene.Chain(1).Last;

    [Fact]
    public void Reassignment_IntoOneZone_OutlastsZonesAndRotation()
    {
        Reassign(3, 2);

        RollOver(records: 0).ShouldBeNull();
        RollOver(Full).ShouldBe(LeaderChange.Rotation);
        RollOver(Full).ShouldBe(LeaderChange.Rotation);

        _scene.Chain(1).Segments.Skip(1).ShouldAllBe(segment => segment.Replicas.Equals(Nodes(2, 3)));
        RepairPolicy.Decide(_scene.State, static _ => TimeSpan.Zero, TimeSpan.FromHours(1), movesMax: 10)
            .ShouldBe([new ReplicaMove(new SegmentId(Partition(1), Segment(1)), Offset.Zero, Nodes(1, 2), Nodes(2, 3))]);
    }

    [Fact]
    public void Reassignment_AfterAFailoverToAnotherNode_AppliesAgainWhenItsNodeIsBack()
    {
        Reassign(3, 2);
        _scene.Does(new BeginSeal(Partition(1), Open.Number, Open.Epoch, Life(1)));
        _scene.Does(new CompleteSeal(Partition(1), Open.Number, Open.Epoch, Life(1), Open.Base, On(1, 2)));
        Open.Origin.Change.ShouldBe(LeaderChange.Failover);

        RollOver(records: 0, down: 3).ShouldBeNull();
        RollOver(records: 0).ShouldBe(LeaderChange.Reassignment);

        Open.Replicas.ShouldBe(Nodes(2, 3));
    }

    [Fact]
    public void Reassignment_ToANodeThatIsDrainedLater_LeavesThatNode()
    {
        Reassign(3, 2);
        _scene.Does(new DrainNode(new NodeId(3), IsDraining: true));

        RollOver(Full).ShouldBe(LeaderChange.Drain);

        Open.Replicas.ShouldBe(Nodes(1, 2));
    }

    [Fact]
    public void FullSegment_OnAStoppingNode_MovesForTheShutdown()
    {
        NodeId own = Open.Leader.Node;
        ClusterHealth health =
            new() { Conditions = ClusterHealth.AllHealthy.Conditions.Add(own, NodeCondition.Recovering), Stopping = [own] };
        OpenSegmentFacts full = new(Partition(1), Open.Number, Open.Epoch, Full, Bytes: 0) { HasKafkaClients = true };

        RolloverPolicy.Decide(_scene.State, Open.Leader, [full], static _ => true, health: health)
            .ShouldHaveSingleItem().Origin.Change.ShouldBe(LeaderChange.Shutdown);
    }

    [Fact]
    public void Origin_OfEachSegment_SurvivesASnapshot()
    {
        RollOver(Full).ShouldBe(LeaderChange.Rotation);
        RollOver(records: 0, full: (int)Open.Leader.Node.Value).ShouldBe(LeaderChange.DiskFull);

        SnapshotCodec.Read(_scene.Snapshot())!.FindPartition(Partition(1))!.Segments.Select(static segment => segment.Origin)
            .ShouldBe([default, new(LeaderChange.Rotation, Rotates: true), new(LeaderChange.DiskFull, Rotates: true)]);
    }

    [Fact]
    public void Rotation_OntoTheNodeWithTheMostLeaders_IsNotUndoneByBalancing()
    {
        _scene.Does(Create("idle", On(2), On(2)));
        List<long> leaders = [];

        for (int turn = 0; turn < 6; turn++)
        {
            RollOver(Full).ShouldBe(LeaderChange.Rotation);
            RollOver(records: 0).ShouldBeNull();
            leaders.Add(Open.Leader.Node.Value);
        }

        leaders.ShouldBe([2, 3, 1, 2, 3, 1]);
    }

    private void Reassign(params int[] nodes)
    {
        PartitionReassignment wanted = new(new PartitionNumber(0), [.. nodes.Select(static node => new NodeId(node))]);
        _scene.Does(new ReassignPartitions(new TopicId(1), [wanted], SetsFactor: false));
        RollOver(records: 0).ShouldBe(LeaderChange.Reassignment);
    }

    /// <summary>Runs the leader's check, and applies its decision. Returns null if there is none.</summary>
    private LeaderChange? RollOver(int records, int down = 0, int full = 0)
    {
        OpenSegmentFacts facts = new(Partition(1), Open.Number, Open.Epoch, records, Bytes: 0);
        RolloverDecision? decision = RolloverPolicy
            .Decide(_scene.State, Open.Leader, [facts], node => node.Value != down, isFull: node => node.Value == full).SingleOrDefault();
        if (decision is null)
        {
            return null;
        }

        CompleteSeal seal = new(Partition(1), Open.Number, Open.Epoch, Open.Leader, Open.Base + records, decision.Next);
        _scene.Does(seal with { Origin = decision.Origin });
        return Open.Origin.Change;
    }
}
