using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Protocol;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Node.Tests.Clustering;

public sealed class BacklogPolicyTests
{
    private static readonly SegmentId First = new(Partition(1), Segment(1));
    private static readonly SegmentId Second = new(Partition(1), Segment(2));
    private static readonly SegmentId Open = new(Partition(1), Segment(3));

    private readonly Dictionary<NodeId, ReplicaRepairReport> _reports = [];
    private readonly HashSet<NodeId> _down = [];
    private ClusterMetadata _state = ClusterMetadata.Empty;
    private MemberSet _members = MemberSet.Empty;

    private ReplicationHealth Health => new(_state, node => !_down.Contains(node), _reports);

    [Fact]
    public void Of_NodeThatLacksASealedAndAnOpenReplica_IsTheOnlyOneWithABacklog()
    {
        Arrange(5, On(1, 2, 3));
        Behind().ShouldBeEmpty();

        Report(2, First, Open);

        Behind().ShouldBe([2]);
        BacklogOf(2).Describe().ShouldBe("waits for 2 replicas");
    }

    [Fact]
    public void Of_NodeWithStaleMetadata_HasABacklog()
    {
        Arrange(3, On(1, 2, 3));
        _reports[new NodeId(2)] = _reports[new NodeId(2)] with { IsSettled = false };

        Behind().ShouldBe([2]);
    }

    [Fact]
    public void Of_ReportThatCannotListEverything_HasABacklog()
    {
        Arrange(3, On(1, 2, 3));
        _reports[new NodeId(2)] = _reports[new NodeId(2)] with { Lacking = 1 };

        Behind().ShouldBe([2]);
    }

    [Fact]
    public void Of_SegmentsOpenedDuringAnOutage_CountAgainstTheAbsentNode()
    {
        Arrange(3, On(1, 3));

        Behind().ShouldBe([2]);
        BacklogOf(2).Segments.ShouldBe([First, Second, Open], ignoreOrder: true);
    }

    [Fact]
    public void Of_ReplicasOfARemovedNode_CountAgainstOneRunningNodeWithoutThem()
    {
        Arrange(6, On(1, 2, 3));
        Change(3, static node => node with { Status = NodeStatus.Removed });
        Behind().ShouldBe([3, 4]);

        Stop(4);

        Behind().ShouldBe([3, 5]);
    }

    [Fact]
    public void Of_AnotherNodeDownOrDraining_GivesNoBacklog()
    {
        Arrange(5, On(1, 2, 3));
        Stop(2);
        Change(3, static node => node with { Status = NodeStatus.Draining });

        Behind().ShouldBeEmpty();
    }

    [Fact]
    public void Of_SegmentThatEveryReplicaLacks_IsWaitedForOnlyIfItIsUnsealed()
    {
        Arrange(3, On(1, 2, 3));
        Report(1, First, Open);
        Report(2, First, Open);
        Report(3, First, Open);

        BacklogOf(1).Segments.ShouldBe([Open]);
    }

    [Fact]
    public void Of_LastReplicaOnANodeThatIsSilentOrDown_IsWaitedFor()
    {
        Arrange(3, On(1, 2, 3));
        Report(1, First);
        Report(2, First);
        _reports.Remove(new NodeId(3));
        BacklogOf(1).Segments.ShouldBe([First]);
        Unavailable().ShouldBeNull();

        Stop(3);

        BacklogOf(1).Segments.ShouldBe([First]);
        Unavailable()!.Ranges.ShouldHaveSingleItem().DownNodes.ShouldBe([3]);
    }

    [Theory]
    [InlineData(3, NodeStatus.Alive, true)]
    [InlineData(5, NodeStatus.Alive, true)]
    [InlineData(6, NodeStatus.Alive, false)]
    [InlineData(6, NodeStatus.Joining, true)]
    [InlineData(3, NodeStatus.Draining, true)]
    [InlineData(6, NodeStatus.Draining, false)]
    public void Of_NodeWhoseVoteBelongsToItsOldDisk_WaitsWhileTheQuorumNeedsIt(int nodes, NodeStatus status, bool waits)
    {
        Arrange(nodes, On(1, 2, 3));
        Change(3, node => node with { StoreNumber = 1, Status = status });

        Behind().ShouldBe(waits ? [3] : []);
    }

    [Fact]
    public void Of_DrainingNodesThatTheFactorNeeds_WaitForTheReplicasThatTheyLack()
    {
        Arrange(3, On(1, 2));
        Drain(2);
        Drain(3);

        Behind().ShouldBe([3]);
    }

    [Fact]
    public void Of_SegmentsWithOneAssignedOrIntactReplica_AreSingleCopies()
    {
        Arrange(3, On(1));
        BacklogOf(2).SingleCopies.ShouldBe([First, Second, Open], ignoreOrder: true);

        Arrange(3, On(1, 2, 3));
        Report(2, First, Second);
        Report(3, First);

        BacklogOf(2).SingleCopies.ShouldBe([First]);
    }

    [Fact]
    public void FactorWarnings_WithFewerActiveNodesThanReplicas_NameEachDrainingNode()
    {
        Arrange(4, On(1, 2, 3));
        Drain(1);
        FactorWarnings.Of(_state).ShouldBeEmpty();

        Drain(2);

        string[] warnings = [.. FactorWarnings.Of(_state)];
        warnings.Length.ShouldBe(2);
        warnings[1].ShouldMention("keeps the replicas", "`node undrain 2`");
    }

    [Fact]
    public void Removal_OfANodeWhoseReplicasNoNodeCanTake_WaitsUntilTheOthersHaveTheRecords()
    {
        Arrange(3, On(1, 2, 3));
        Drain(3);
        Report(2, First);
        NeededOf(3).ShouldBe(1);

        Report(2);
        NeededOf(3).ShouldBe(0);

        Stop(2);
        NeededOf(3).ShouldBe(3);
    }

    [Fact]
    public void Removal_OfALeaderOrWithANodeThatCanTakeTheReplicas_WaitsForTheMove()
    {
        Arrange(3, On(1, 2, 3));
        Drain(1);
        NeededOf(1).ShouldBe(1);

        Arrange(4, On(1, 2, 3));
        Drain(3);
        NeededOf(3).ShouldBe(3);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Removal_OfAFollowerBeforeOrDuringAFailover_WaitsForTheSeal(bool hasBegun)
    {
        Scene scene = Arrange(3, On(1, 2, 3));
        scene.Does(hasBegun ? new BeginSeal(Partition(1), Segment(3), scene.Chain(1).Last.Epoch, Life(2)) : Register(1, incarnation: 2));
        _state = scene.State;
        Drain(3);

        NeededOf(3).ShouldBe(1);
    }

    [Fact]
    public void Unavailable_NeighbouringLostSegments_FormOneRangeWithoutRepairs()
    {
        Arrange(3, On(1, 2, 3));
        Report(1, First, Second);
        Report(2, First, Second);
        Report(3, First, Second);
        ReplicationHealth health = Health;

        health.ExcludeRepairs(First, Nodes(1, 2, 3));
        health.ExcludeRepairs(Second, Nodes(1, 2, 3));

        health.Repair.ShouldBeNull();
        Unavailable()!.Segments.ShouldBe(2);
        UnavailableRangeDocument range = Unavailable()!.Ranges.ShouldHaveSingleItem();
        range.ShouldBe(new UnavailableRangeDocument("orders", 0, 0, 20, 3, range.DownNodes));
        range.DownNodes.ShouldBeEmpty();
    }

    [Fact]
    public void Unavailable_UploadedSegmentWithoutLocalReplicas_IsNeitherLostNorWaitedFor()
    {
        Arrange(3, On(1, 2, 3));
        PartitionMetadata partition = _state.FindPartition(Partition(1))!;
        _state = _state.With(Partition(1), partition.With(partition.First with { Object = new SegmentObject(1, 1, 1, 1, default) }));
        Report(1, First);
        Report(2, First);
        Report(3, First);

        Unavailable().ShouldBeNull();
        Behind().ShouldBeEmpty();
    }

    [Fact]
    public void UnderAssignedIndex_AfterEachKindOfChange_EqualsAFullScan()
    {
        Scene scene = Of(2);
        UnderAssignedIndex index = new();
        (MetadataCommand Command, int Expected)[] steps =
        [
            (Create("orders", On(1, 2)), 0),
            (Register(3), 0),
            (new ActivateNode(Life(3)), 1),
            (Complete(Partition(1), 1, 1, Life(1), 10, On(1, 2)), 2),
            (new SetReplicas(Partition(1), Segment(1), Nodes(1, 2), Nodes(1, 2, 3)), 1),
        ];

        foreach ((MetadataCommand command, int expected) in steps)
        {
            scene.Does(command);
            SegmentId[] found = index.Update(scene.State);
            found.ShouldBe(new ReplicaAssignments(scene.State).FindUnderAssigned(), ignoreOrder: true);
            found.Length.ShouldBe(expected);
        }

        TopicMetadata topic = scene.State.FindTopic(Partition(1).Topic)!;
        index.Update(scene.State.With(topic with { Configuration = topic.Configuration with { ReplicationFactor = 2 } })).ShouldBeEmpty();
    }

    /// <summary>Creates one partition with two sealed segments of ten records, and an open one. All nodes vote and lack nothing.</summary>
    private Scene Arrange(int nodes, SegmentAssignment replicas)
    {
        Scene scene = Of(nodes);
        scene.Does(Create("orders", replicas));
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, replicas));
        scene.Does(new CompleteSeal(Partition(1), Segment(2), scene.Chain(1).Last.Epoch, Life(1), new Offset(20), replicas));
        _state = scene.State;
        _members = MemberSet.OfVoters([.. _state.Nodes.Keys.Select(static node => RaftMember.Of(node, 0))]);
        for (int node = 1; node <= nodes; node++)
        {
            Report(node);
        }

        return scene;
    }

    private void Report(int node, params SegmentId[] missing) => _reports[new NodeId(node)] =
        new(IsSettled: true, missing.Length, Waiting: missing.Length, UnderWay: 0, Done: 0, Bytes: 0, Damaged: 0, [.. missing]);

    private void Stop(int node)
    {
        _down.Add(new NodeId(node));
        _reports.Remove(new NodeId(node));
    }

    private void Drain(int node) => Change(node, static active => active with { Status = NodeStatus.Draining });

    private void Change(int node, Func<NodeMetadata, NodeMetadata> change) => _state = _state.With(change(_state.Nodes[new NodeId(node)]));

    private long NeededOf(int node) => new RemovalPolicy(_state, Health, new NodeId(node)).CountNeeded();

    private NodeBacklog BacklogOf(long node) =>
        new BacklogPolicy(_state, _members, Health, [.. new ReplicaAssignments(_state).FindUnderAssigned()]).Of(new NodeId(node));

    private long[] Behind() => [.. _state.Nodes.Keys.Except(_down).Select(node => node.Value).Where(node => !BacklogOf(node).IsEmpty)];

    private ClusterUnavailableDocument? Unavailable()
    {
        UnavailableRanges ranges = new(_state, Health);
        (PartitionId id, TopicMetadata topic, PartitionMetadata partition) = _state.Partitions().Single();
        foreach (SegmentMetadata segment in partition.Segments)
        {
            ranges.TryAdd(topic, partition, new SegmentId(id, segment.Number), segment);
        }

        return ranges.Document;
    }
}
