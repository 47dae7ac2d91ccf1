using System.Collections.Concurrent;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Rollover;

public sealed class LeaderBalanceTests
{
    private const int Tolerated = Limits.LeadershipSlackSegments + 1;

    [Fact]
    public void Balancing_WhenTwoNodesReturn_GivesEachItsShareOfEveryTopic()
    {
        Scene scene = Cluster(level: 4, [12, 0, 0], [12, 0, 0]);

        Settle(scene, static (_, _) => false).ShouldBeLessThanOrEqualTo(16);

        Leaderships(scene).ShouldAllBe(topic => topic.Max() - topic.Min() <= Tolerated);
    }

    [Fact]
    public void Balancing_WithEvenTotals_SpreadsTopicsThatKafkaClientsUse()
    {
        Scene scene = Cluster(level: 4, [0, 7, 5], [8, 1, 3]);

        Settle(scene, static (_, _) => true).ShouldBeLessThanOrEqualTo(8);

        Leaderships(scene).ShouldAllBe(topic => topic.Max() - topic.Min() <= Tolerated);
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(3, true)]
    public void Balancing_WithoutKafkaClientsOrBelowLevelFour_LeavesEvenTotals(int level, bool hasKafkaClients) =>
        Settle(Cluster(level, [0, 7, 5], [8, 1, 3]), (_, _) => hasKafkaClients).ShouldBe(0);

    [Fact]
    public void Balancing_AfterANativePartitionRotatedHere_LeavesTheKafkaPartitions()
    {
        Scene scene = Cluster(level: 4, [3, 2, 1], [1, 0, 0]);

        Settle(scene, static (partition, _) => partition.Topic == new TopicId(1)).ShouldBe(1);

        Leaderships(scene)[0].ShouldBe([3, 2, 1]);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    [InlineData(12)]
    public void NewTopic_OnToleratedTotals_NeedsNoLeaderChange(int partitions)
    {
        Scene scene = Cluster(level: 4, [2, 4, 4]);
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
            Scene scene = Cluster(level: 4, topics);

            // Each node knows only of its own Kafka clients.
            ConcurrentDictionary<(PartitionId, int), bool> used = [];
            _ = Settle(scene, (partition, node) => areAllUsed || used.GetOrAdd((partition, node), _ => random.Next(2) == 0));

            int[][] after = Leaderships(scene);
            int[] totals = [.. Enumerable.Range(0, nodes).Select(node => after.Sum(topic => topic[node]))];
            (totals.Max() - totals.Min()).ShouldBeLessThanOrEqualTo(areAllUsed ? Tolerated : 2 * Tolerated, $"seed {seed}");
            after.ShouldAllBe(topic => !areAllUsed || topic.Max() - topic.Min() <= Tolerated, $"seed {seed}");
        }
    }

    private static int[] RandomTopic(System.Random random, int nodes)
    {
        int[] leaderships = [.. Enumerable.Range(0, nodes).Select(_ => random.Next(2) * random.Next(9))];
        leaderships[random.Next(nodes)]++;
        return leaderships;
    }

    /// <summary>Creates topics from the number of partitions that each node leads.</summary>
    private static Scene Cluster(int level, params int[][] topics)
    {
        int nodes = topics[0].Length;
        Scene scene = Of(nodes, level);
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
            RolloverDecision[] decisions = [.. Enumerable.Range(1, scene.State.Nodes.Count).SelectMany(Decide)];
            if (decisions.Length == 0)
            {
                return moves;
            }

            moves += decisions.Length;
            foreach (RolloverDecision decision in decisions)
            {
                decision.Reason.ShouldBe(RolloverReason.Balance);
                SegmentMetadata last = scene.State.FindPartition(decision.Partition)!.Last;
                scene.Does(new CompleteSeal(decision.Partition, last.Number, last.Epoch, last.Leader, last.Base, decision.Next));
            }
        }

        IEnumerable<RolloverDecision> Decide(int node) => RolloverPolicy.Decide(
            scene.State,
            Life(node),
            LeaseSet.Of(scene.State, Life(node)).Leases.Values.OrderBy(static lease => lease.Partition).Select(lease =>
                new OpenSegmentFacts(lease.Partition, lease.Segment, lease.Epoch, 0, 0)
                {
                    HasKafkaClients = hasKafkaClients(lease.Partition, node),
                }),
            static _ => true);
    }
}
