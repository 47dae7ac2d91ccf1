using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Checks that a native topic visits the healed cluster's nodes in turn. Then creates a topic with Kafka clients on one node, beside a
/// topic that rotates all the time. Balancing must spread the first topic and then leave it alone.
/// </summary>
internal sealed class LeaderCheck(ClusterWorld world)
{
    public const string BalancingSettles = nameof(BalancingSettles);
    public const string RotationGoesRound = nameof(RotationGoesRound);
    public const string StableLeadersStay = nameof(StableLeadersStay);

    private const string Value = "leader check";
    private const int Tolerance = 2;
    private const int RoundsOfWrites = 60;

    private static readonly TopicName Stable = new("stable-leaders");
    private static readonly TopicName Rotating = new("rotating-leaders");
    private static readonly TopicName RoundRobin = new("round-robin");
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Several rollover checks of every node.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(2);

    private ClusterMetadata Newest => world.Oracle.Metadata.Newest;

    private NodeMetadata[] Members => [.. Newest.Nodes.Values.Where(static node => node.Status == NodeStatus.Alive)];

    private bool IsHealthy => world.AreAllUp && world.Up.Values.All(node =>
        node.View.Health.IsAllHealthy && Members.All(member => node.View.CanLead(member.Id) && !node.View.IsFull(member.Id)));

    /// <summary>The check takes many steps, so only some seeds without a later phase run it.</summary>
    public static bool AppliesTo(ClusterPlan plan) =>
        plan is { Features.Weeks: false, LastingFault: null, NodeCount: > 1 and <= 5, Disks.AreDisksStruck: false }
        && !ForcedRotation.AppliesTo(plan.Seed);

    public async Task RunAsync()
    {
        if (!IsHealthy)
        {
            world.SkippedChecks.Add(StableLeadersStay);
            return;
        }

        world.Oracle.Entries.Sending(Value);
        await CreateAsync(RoundRobin, partitions: 1);
        await DemandRoundRobinAsync();
        await CreateAsync(Rotating, partitions: 2 * Members.Length);
        await CreateAsync(Stable, partitions: 4 * Members.Length);
        foreach (SimNode node in world.Up.Values)
        {
            Array.ForEach(PartitionsOf(Stable), node.Data.KafkaPartitions.Add);
        }

        await DemandSettledAsync();
        await DemandNoMovesAsync();
    }

    /// <summary>Rotation passes over an overloaded node, so the order holds only while the other partitions are spread evenly.</summary>
    private async Task DemandRoundRobinAsync()
    {
        PartitionId partition = PartitionsOf(RoundRobin)[0];
        for (int turn = 0; turn <= Members.Length; turn++)
        {
            SegmentMetadata before = Newest.FindPartition(partition)!.Last;
            NodeId[] others = OtherLeaders();
            bool wasEven = IsHealthy && before.Origin.Rotates && SpreadOf(others) <= Tolerance;

            _ = await world.Any()!.AskAsync(node => ClusterClients.Put(node, partition, Value), world.Clock, Timeout);
            await Task.Delay(QuietTime, world.Clock);

            SegmentMetadata after = Newest.FindPartition(partition)!.Last;
            NodeId expected = (Array.Find(Members, member => member.Id > before.Leader.Node) ?? Members[0]).Id;
            bool hasOneRecordMore = after.Base == before.Base.Next;
            if (wasEven && IsHealthy && hasOneRecordMore && others.SequenceEqual(OtherLeaders()) && after.Leader.Node != expected)
            {
                throw new ClusterViolationException(
                    RotationGoesRound, $"Node {after.Leader.Node} leads after node {before.Leader.Node}, for {after.Origin.Change}.");
            }
        }

        NodeId[] OtherLeaders() =>
            [.. Newest.Partitions().Where(item => item.Id != partition).Select(static item => item.Partition.Last.Leader.Node)];
    }

    private async Task DemandSettledAsync()
    {
        long began = world.Clock.GetTimestamp();
        long changedAt = began;
        NodeId[] leaders = LeadersOf(Stable);
        while (world.Clock.GetElapsedTime(changedAt) < QuietTime || SpreadOf(leaders) > Tolerance)
        {
            if (world.Clock.GetElapsedTime(began) > Timeout)
            {
                throw new ClusterViolationException(BalancingSettles, $"The stable leaders are {string.Join(' ', leaders)}.");
            }

            await WriteAsync(PartitionsOf(Rotating));
            if (!leaders.SequenceEqual(LeadersOf(Stable)))
            {
                leaders = LeadersOf(Stable);
                changedAt = world.Clock.GetTimestamp();
            }
        }
    }

    private async Task DemandNoMovesAsync()
    {
        NodeId[] leaders = LeadersOf(Stable);
        for (int round = 0; round < RoundsOfWrites && IsHealthy && IsBalanced(); round++)
        {
            await WriteAsync([.. PartitionsOf(Rotating), .. PartitionsOf(Stable)]);
            if (IsHealthy && !leaders.SequenceEqual(LeadersOf(Stable)))
            {
                throw new ClusterViolationException(
                    StableLeadersStay, $"The stable leaders {string.Join(' ', leaders)} became {string.Join(' ', LeadersOf(Stable))}.");
            }
        }
    }

    /// <summary>Reassignments and coordinators can leave the cluster unbalanced, and a stable leader may then still move.</summary>
    private bool IsBalanced()
    {
        IEnumerable<NodeId> leaders =
            from item in Newest.Partitions()
            where item.Topic.Name != Rotating && !item.Partition.Last.Origin.Rotates
            select item.Partition.Last.Leader.Node;
        return SpreadOf([.. leaders]) <= Tolerance;
    }

    private int SpreadOf(NodeId[] leaders)
    {
        int[] counts = [.. Members.Select(member => leaders.Count(leader => leader == member.Id))];
        return counts.Max() - counts.Min();
    }

    private PartitionId[] PartitionsOf(TopicName name)
    {
        TopicMetadata topic = Newest.FindTopic(name)!;
        return [.. Enumerable.Range(0, topic.Partitions.Length).Select(topic.PartitionId)];
    }

    private NodeId[] LeadersOf(TopicName name) => [.. Newest.FindTopic(name)!.Partitions.Select(static one => one.Last.Leader.Node)];

    private async Task WriteAsync(PartitionId[] partitions)
    {
        PartitionId[] some = [world.Loop.Random.Pick(partitions), world.Loop.Random.Pick(partitions)];
        foreach (PartitionId partition in some)
        {
            _ = await world.Any()!.AskAsync(node => ClusterClients.Put(node, partition, Value), world.Clock, Timeout);
        }

        await Task.Delay(TimeSpan.FromMilliseconds(50), world.Clock);
    }

    private async Task CreateAsync(TopicName name, int partitions)
    {
        SegmentAssignment first = new(Members[0].CurrentIncarnation, ReplicaSet.Of(Members[0].Id));
        CreateTopic command = new()
        {
            Name = name,
            Partitions = [.. Enumerable.Repeat(first, partitions)],
            Configuration = TopicConfiguration.Default with { ReplicationFactor = 1, SegmentEntriesMax = 1 },
        };
        while (Newest.FindTopic(name) is null)
        {
            _ = await world.Any()!.AskAsync(node => node.Proposer.ProposeAsync(command, CancellationToken.None), world.Clock, Timeout);
        }
    }
}
