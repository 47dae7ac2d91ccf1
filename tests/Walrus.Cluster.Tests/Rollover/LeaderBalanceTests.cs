using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Rollover;

public sealed class LeaderBalanceTests
{
    private const int Tolerated = SegmentPlacement.LeadershipSlackSegments + 1;

    [Fact]
    public void Balancing_WhenTwoNodesReturn_GivesEachItsShareOfEveryTopic()
    {
        Scene scene = Cluster([12, 0, 0], [12, 0, 0]);

        Settle(scene, static (_, _) => false).ShouldBeLessThanOrEqualTo(16);

        Leaderships(scene).ShouldAllBe(topic => topic.Max() - topic.Min() <= Tolerated);
    }

    [Fact]
    public void Balancing_WithEvenTotals_SpreadsTopicsThatKafkaClientsUse()
    {
        Scene scene = Cluster([0, 7, 5], [8, 1, 3]);

        Settle(scene, static (_, _) => true).ShouldBeLessThanOrEqualTo(8);

        Leaderships(scene).ShouldAllBe(topic => topic.Max() - topic.Min() <= Tolerated);
    }

    [Fact]
    public void Balancing_WithoutKafkaClients_LeavesEvenTotals() =>
        Settle(Cluster([0, 7, 5], [8, 1, 3]), static (_, _) => false).ShouldBe(0);

    [Fact]
    public void Balancing_AfterANativePartitionRotatedHere_LeavesTheKafkaPartitions()
    {
        Scene scene = Cluster([3, 2, 1], [0, 0, 1]);
        _ = Check(scene, IsStable, static partition => !IsStable(partition, 0));
        Leaderships(scene)[1].ShouldBe([1, 0, 0]);

        _ = Settle(scene, IsStable);

        Leaderships(scene)[0].ShouldBe([3, 2, 1]);

        static bool IsStable(PartitionId partition, int node) => partition.Topic == new TopicId(1);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    [InlineData(12)]
    public void NewTopic_OnToleratedTotals_NeedsNoLeaderChange(int partitions)
    {
        Scene scene = Cluster([2, 4, 4]);
        PlacementFacts placement = PlacementFacts.From(scene.State, static _ => true);
        scene.Does(Create("new", [.. SegmentPlacement.ForTopic(placement, partitions, 3)!.Value]));

        Settle(scene, static (_, _) => true).ShouldBe(0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Balancing_FromRandomLeadersOnAllNodesAtOnce_Settles(bool areAllUsed)
    {
        for (int seed = 0; seed < 100; seed++)
        {
            System.Random random = new(seed);
            int nodes = random.Next(2, 7);
            int[][] topics = [.. Enumerable.Range(0, random.Next(1, 6)).Select(_ => RandomTopic(random, nodes))];
            Scene scene = Cluster(topics);

            // Each node knows only of its own Kafka clients.
            ConcurrentDictionary<(PartitionId, int), bool> used = [];
            _ = Settle(scene, (partition, node) => areAllUsed || used.GetOrAdd((partition, node), _ => random.Next(2) == 0));

            int[][] after = Leaderships(scene);
            int[] totals = [.. Enumerable.Range(0, nodes).Select(node => after.Sum(topic => topic[node]))];
            (totals.Max() - totals.Min()).ShouldBeLessThanOrEqualTo(Tolerated, $"seed {seed}");
            after.ShouldAllBe(topic => !areAllUsed || topic.Max() - topic.Min() <= Tolerated, $"seed {seed}");
        }
    }

    [Fact]
    public void Balancing_WhileLeadersRotateAtRandom_UndoesNoRotationAndMovesNoStableLeader()
    {
        for (int seed = 0; seed < 20; seed++)
        {
            System.Random random = new(seed);
            int nodes = random.Next(2, 7);
            Scene scene = Cluster(RandomTopic(random, nodes), RandomTopic(random, nodes));
            int[] all = [.. Enumerable.Range(0, scene.State.Topics[new TopicId(2)].Partitions.Length)];
            _ = Check(scene, IsStable, partition => !IsStable(partition, 0));
            _ = Settle(scene, IsStable);
            int[] stable = Leaderships(scene)[0];

            for (int round = 0; round < 30; round++)
            {
                int[] full = [.. all.Where(_ => random.Next(2) == 0)];
                RolloverDecision[] decisions =
                    Check(scene, IsStable, partition => !IsStable(partition, 0) && full.Contains(partition.Number.Value));
                _ = Settle(scene, IsStable);

                decisions.Where(static decision => decision.Origin.Change == LeaderChange.Rotation).ShouldAllBe(
                    rotation => scene.State.FindPartition(rotation.Partition)!.Last.Leader == rotation.Next.Leader, $"seed {seed}");
                Leaderships(scene)[0].ShouldBe(stable, $"seed {seed}");
            }
        }

        static bool IsStable(PartitionId partition, int node) => partition.Topic == new TopicId(1);
    }

    [Fact]
    public void Balancing_OfATopicWithAShareGroup_SpreadsItWithoutKafkaClients()
    {
        Scene scene = Cluster([12, 0, 0], [0, 12, 12]);
        scene.Does(new ConfigureQueue(0, "workers", QueueSettings.None with { ShareTopics = [new TopicId(1)] }));

        _ = Settle(scene, static (_, _) => false);

        Leaderships(scene)[0].ShouldAllBe(count => count >= 3);
    }

    [Fact]
    public void Balancing_OfReassignedPartitions_WaitsForAFailover()
    {
        Scene scene = Cluster([6, 0, 0]);
        PartitionId[] all = [.. Enumerable.Range(0, 6).Select(static number => Partition(1, number))];
        scene.Does(new ReassignPartitions(
            new TopicId(1), [.. all.Select(static one => new PartitionReassignment(one.Number, [new(1), new(2), new(3)]))], false));
        Settle(scene, static (_, _) => true).ShouldBe(0);

        foreach (PartitionId partition in all)
        {
            scene.Does(new BeginSeal(partition, Segment(1), Epoch(1), Life(2)));
            scene.Does(Complete(partition, 1, 2, Life(2), 0, On(1, 2, 3)));
        }

        SnapshotCodec.Read(scene.Snapshot())!.Reassignments.ShouldBe(scene.State.Reassignments);
        _ = Settle(scene, static (_, _) => true);
        Leaderships(scene)[0].ShouldAllBe(count => count >= 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Balancing_OfReassignedPartitionsWithAFailedFollower_KeepsTheirLeader(bool isDown)
    {
        Scene scene = Cluster([6, 0, 0]);
        PartitionId[] all = [.. Enumerable.Range(0, 6).Select(static number => Partition(1, number))];
        scene.Does(new ReassignPartitions(
            new TopicId(1), [.. all.Select(static one => new PartitionReassignment(one.Number, [new(1), new(2), new(3)]))], false));
        IEnumerable<OpenSegmentFacts> open = all.Select(static partition =>
            new OpenSegmentFacts(partition, Segment(1), Epoch(1), 0, 0) { HasKafkaClients = true });

        IEnumerable<RolloverDecision> decisions = RolloverPolicy.Decide(
            scene.State, Life(1), open, isLive: node => !isDown || node.Value != 3, isFull: node => !isDown && node.Value == 3);

        decisions.ShouldBeEmpty();
    }

    private static int[] RandomTopic(System.Random random, int nodes)
    {
        int[] leaderships = [.. Enumerable.Range(0, nodes).Select(_ => random.Next(2) * random.Next(9))];
        leaderships[random.Next(nodes)]++;
        return leaderships;
    }

    /// <summary>Creates topics from the number of partitions that each node leads.</summary>
    private static Scene Cluster(params int[][] topics)
    {
        int nodes = topics[0].Length;
        Scene scene = Of(nodes);
        foreach ((int number, int[] topic) in topics.Index())
        {
            scene.Does(Create($"t{number}", [.. topic.SelectMany((count, index) => Enumerable.Repeat(LedBy(index), count))]));
        }

        return scene;

        SegmentAssignment LedBy(int index) => On([.. Enumerable.Range(index, Math.Min(nodes, 3)).Select(node => 1 + (node % nodes))]);
    }

    private static int[][] Leaderships(Scene scene) =>
    [
        .. scene.State.Topics.Values.Select(topic =>
            scene.State.Nodes.Keys.Select(node => topic.Partitions.Count(partition => partition.Last.Leader.Node == node)).ToArray()),
    ];

    /// <summary>Lets all nodes decide on the same metadata until none moves a partition. Returns the number of moves.</summary>
    private static int Settle(Scene scene, Func<PartitionId, int, bool> hasKafkaClients)
    {
        for (int round = 0, moves = 0; ; round++)
        {
            round.ShouldBeLessThan(10, "Balancing must settle.");
            RolloverDecision[] decisions = Check(scene, hasKafkaClients, isFull: static _ => false);
            if (decisions.Length == 0)
            {
                return moves;
            }

            moves += decisions.Length;
            decisions.ShouldAllBe(decision => decision.Reason == RolloverReason.Balance);
        }
    }

    /// <summary>Lets all nodes decide on the same metadata, and applies their decisions.</summary>
    private static RolloverDecision[] Check(Scene scene, Func<PartitionId, int, bool> hasKafkaClients, Func<PartitionId, bool> isFull)
    {
        RolloverDecision[] decisions = [.. Enumerable.Range(1, scene.State.Nodes.Count).SelectMany(Decide)];
        foreach (RolloverDecision decision in decisions)
        {
            SegmentMetadata last = scene.State.FindPartition(decision.Partition)!.Last;
            CompleteSeal seal = new(decision.Partition, last.Number, last.Epoch, last.Leader, last.Base, decision.Next);
            scene.Does(seal with { Origin = decision.Origin });
        }

        return decisions;

        IEnumerable<RolloverDecision> Decide(int node) => RolloverPolicy.Decide(
            scene.State,
            Life(node),
            LeaseSet.Of(scene.State, Life(node)).Leases.Values.OrderBy(static lease => lease.Partition).Select(lease =>
                new OpenSegmentFacts(lease.Partition, lease.Segment, lease.Epoch, isFull(lease.Partition) ? int.MaxValue : 0, 0)
                {
                    HasKafkaClients = hasKafkaClients(lease.Partition, node),
                }),
            static _ => true);
    }
}
