using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Balancing;

/// <summary>Unless a test specifies otherwise, a disk holds 1,000 bytes and a segment 10.</summary>
public sealed class BalancePolicyTests
{
    private readonly Scene _scene = Of(4);

    [Theory]
    [InlineData(100, 1_000, 750)]
    [InlineData(40, 1_000, 300)]
    [InlineData(80, 3_000, 800)] // One replica of every segment.
    [InlineData(100, 200, 170)] // The low watermark.
    public void Plan_NodeAddedToThree_FillsItFromAllThreeInOneRound(int segments, long capacity, long expected)
    {
        Store(segments, On(1, 2, 3));

        Balance(Disk(1), Disk(2), Disk(3), Disk(4, capacity));

        Stored(4).ShouldBe(expected);
        long[] sources = [Stored(1), Stored(2), Stored(3)];
        (sources.Max() - sources.Min()).ShouldBeLessThanOrEqualTo(10);
        Balance(Disk(1), Disk(2), Disk(3), Disk(4, capacity)).ShouldBeEmpty();
    }

    [Fact]
    public void Plan_NodesOnOneVolumeOrWithinTheTolerance_MovesNothing()
    {
        Store(9, On(1, 2, 3));

        BalancePolicy.IsImbalanced(Disks()).ShouldBeFalse();
        Balance(Disks()).ShouldBeEmpty();
        Balance([.. Disks().Select(static disk => disk with { Used = 990 })]).ShouldBeEmpty();
    }

    [Fact]
    public void Plan_SourcesThatHaveNotFreedTheSpaceYet_MovesNothingMore()
    {
        Store(80, On(1, 2, 3));
        DiskUsage[] before = Disks();
        Balance(before);

        Balance([.. before[..3], Disk(4)]).ShouldBeEmpty();
    }

    [Fact]
    public void Plan_DiskThatAnotherProgramFillsAndEmpties_IsRelievedOnceAndNotRefilled()
    {
        Store(40, On(1));
        Store(40, On(2));

        Balance(Disk(1, foreign: 400), Disk(2)).ShouldBeEmpty();
        Balance(Disk(1, foreign: 590), Disk(2)).Length.ShouldBe(14);
        Balance(Disk(1) with { WasRelieved = true }, Disk(2)).ShouldBeEmpty();
        Balance(Disk(1, foreign: 590), Disk(2)).ShouldBeEmpty();
    }

    [Fact]
    public void Plan_TargetWithoutSpaceOrAnUnhealthyNode_MovesNothing()
    {
        Store(100, On(1, 2, 3));

        Balance(Disk(1), Disk(2), Disk(3), Disk(4, foreign: 850)).ShouldBeEmpty();
        Balance(Disk(1), Disk(2), Disk(3), Disk(4) with { IsFull = true }).ShouldBeEmpty();
        Balance(Disk(1), Disk(2), Disk(3)).ShouldBeEmpty();
        Balance(Disk(1), Disk(2), Disk(4)).ShouldBeEmpty();
    }

    [Fact]
    public void Plan_SegmentWithAnIncompleteReplica_MovesOnlyThatReplica()
    {
        Store(1, On(1, 2, 3), bytes: 100);
        DiskUsage incomplete = Disk(2, foreign: 900) with { Incomplete = [new SegmentId(Partition(1), Segment(1))] };

        Balance(Disk(1, foreign: 900), incomplete, Disk(3, foreign: 900), Disk(4)).ShouldHaveSingleItem().Source.ShouldBe(incomplete.Node);
    }

    [Fact]
    public void Plan_UnderReplicatedSegments_AreLeftToRepair()
    {
        Store(80, On(1, 2), factor: 3);

        Balance(Disks()).ShouldBeEmpty();
    }

    [Fact]
    public void Plan_NodeAddedToOneOfThreeZones_MovesOnlyWithinThatZone()
    {
        Store(80, On(1, 2, 3));

        ImmutableArray<BalanceMove> moves = BalancePolicy.Plan(InZones("abcb"), Disks());

        moves.Length.ShouldBe(40);
        moves.ShouldAllBe(move => move.Source == new NodeId(2));
    }

    [Fact]
    public void IsStillUseful_AfterDisksZonesOrReplicasChanged_IsFalse()
    {
        Store(80, On(1, 2, 3));
        DiskUsage[] disks = Disks();
        BalanceMove move = BalancePolicy.Plan(_scene.State, disks)[0];

        BalancePolicy.IsStillUseful(move, _scene.State, disks).ShouldBeTrue();
        BalancePolicy.IsStillUseful(move, _scene.State, disks[..3]).ShouldBeFalse();
        BalancePolicy.IsStillUseful(move, _scene.State, [.. disks[..3], Disk(4, foreign: 790)]).ShouldBeFalse();
        BalancePolicy.IsStillUseful(move, InZones("abcb"), disks).ShouldBeFalse();
        Balance(disks);
        BalancePolicy.IsStillUseful(move, _scene.State, disks).ShouldBeFalse();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Plan_ArbitraryMeasurementsBelowTheHighWatermark_NeverReturnsToAnEarlierPlacement(int seed)
    {
        System.Random random = new(seed);
        int[] capacities = [.. Enumerable.Range(0, 4).Select(_ => random.Next(2_000, 8_000))];
        for (int topic = 0; topic < 12; topic++)
        {
            Store(5, On([.. Enumerable.Range(1, random.Next(1, 4))]), bytes: random.Next(1, 60));
        }

        double first = Unevenness();
        for (int round = 0; round < 200; round++)
        {
            double before = Unevenness();
            if (!Balance([.. capacities.Select((size, i) => Disk(i + 1, size) with { Used = random.Next(size * 89 / 100) })]).IsEmpty)
            {
                Unevenness().ShouldBeLessThan(before);
            }
        }

        Unevenness().ShouldBeLessThan(first);

        double Unevenness() => capacities.Select((size, i) => Math.Pow(Stored(i + 1), 2) / size).Sum();
    }

    [Fact]
    public void Plan_OfAPartitionWithAssignedNodes_MovesNothing()
    {
        Store(40, On(1));
        ClusterMetadata assigned = _scene.State with
        {
            Reassignments = _scene.State.Reassignments.Add(Partition(1), new RequestedReplicas([new NodeId(1)], IsPending: false)),
        };

        BalancePolicy.Plan(_scene.State, Disks()).ShouldNotBeEmpty();
        BalancePolicy.Plan(assigned, Disks()).ShouldBeEmpty();
    }

    private void Store(int segments, SegmentAssignment nodes, long bytes = 10, int? factor = null)
    {
        int topic = _scene.State.Topics.Count + 1;
        _scene.Does(Create($"topic-{topic}", nodes) with { Configuration = new() { ReplicationFactor = factor ?? nodes.Replicas.Count } });
        for (int end = 1; end <= segments; end++)
        {
            SegmentMetadata open = _scene.Chain(topic).Last;
            _scene.Does(new CompleteSeal(Partition(topic), open.Number, open.Epoch, nodes.Leader, new Offset(end), nodes)
            {
                Facts = new SealedSegmentStats(bytes, times: null),
            });
        }
    }

    /// <summary>Plans a round and commits it.</summary>
    private ImmutableArray<BalanceMove> Balance(params DiskUsage[] disks)
    {
        ImmutableArray<BalanceMove> moves = BalancePolicy.Plan(_scene.State, disks);
        foreach (BalanceMove move in moves)
        {
            move.Steps()[^1].Wanted.Count.ShouldBe(move.Replicas.Count);
            foreach (ReplicaMove step in move.Steps())
            {
                _scene.Does(new SetReplicas(step.Segment.Partition, step.Segment.Number, step.Expected, step.Wanted));
            }
        }

        return moves;
    }

    private ClusterMetadata InZones(string racks) => _scene.State with
    {
        Nodes = _scene.State.Nodes.ToImmutableSortedDictionary(
            static node => node.Key, node => node.Value with { Rack = $"{racks[(int)node.Key.Value - 1]}" }),
    };

    private DiskUsage[] Disks() => [Disk(1), Disk(2), Disk(3), Disk(4)];

    private DiskUsage Disk(int node, long capacity = 1_000, long foreign = 0) => new(new NodeId(node), Stored(node) + foreign, capacity);

    private long Stored(int node) => _scene.State.Partitions().SelectMany(static item => item.Partition.Segments)
        .Where(segment => segment.Replicas.Contains(new NodeId(node)))
        .Sum(static segment => segment.KnownBytes ?? 0);
}
