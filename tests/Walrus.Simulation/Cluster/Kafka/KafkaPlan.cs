using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>What happens to the Kafka clients of a seed.</summary>
internal enum KafkaScenario
{
    /// <summary>The seed's faults.</summary>
    Faults,

    /// <summary>One node is isolated from its peers until the end, while clients still reach it.</summary>
    CutOff,

    /// <summary>Nothing fails, but the group log rolls over and changes its leader repeatedly.</summary>
    Rollovers,
}

/// <summary>The plans with Kafka clients. They have their own range of seeds, so that they do not change any other seed.</summary>
internal static class KafkaPlan
{
    public const int FirstSeed = 50_000_000;
    public const int SeedCount = 10_000_000;

    /// <summary>The group log's index in <see cref="ClusterPlan.Topics"/>. Faults hit it in place of the cursor topic.</summary>
    public const int GroupLog = 2;

    /// <summary>Stretches the faults, so that some outlast the idle timeout of peer connections.</summary>
    private const int Stretch = 2;

    /// <summary>The group of the consumers.</summary>
    public static string ConsumerGroup { get; } = GroupIn(0, "consumers");

    /// <summary>The group of the member that dies.</summary>
    public static string AbandonedGroup { get; } = GroupIn(0, "abandoned");

    /// <summary>A group with its own coordinator. That receives no write once it is isolated, so no failed write stops it.</summary>
    public static string QuietGroup { get; } = GroupIn(1, "quiet");

    public static bool Includes(int seed) => seed is >= FirstSeed and < FirstSeed + SeedCount;

    /// <summary>Turns a plan without disk and membership faults into one for Kafka clients.</summary>
    public static ClusterPlan From(ClusterPlan plan)
    {
        SimRandom random = new((ulong)plan.Seed * 0xC2B2AE3D27D4EB4F);
        CreateTopic cursors = plan.Topics[GroupLog];
        CreateTopic groups = cursors with
        {
            Name = GroupTopic.Name,
            Partitions = [cursors.Partitions[0], cursors.Partitions[0]],
            Configuration = CoordinatorTopics.Configuration with { SegmentEntriesMax = random.Between(15, 40) },
        };
        plan = plan with
        {
            Topics = [.. plan.Topics.Take(GroupLog), groups, cursors],
            Workloads = Workloads.ClassicGroups,
            HasGroups = false,
            SegmentEntries = plan.SegmentEntries * Stretch,
        };
        return (plan.Seed % 4) switch
        {
            0 => CutOff(plan, random),
            1 => plan with { Kafka = KafkaScenario.Rollovers, Lasts = TimeSpan.FromSeconds(8), Faults = [] },
            _ => plan with
            {
                Lasts = plan.Lasts * Stretch,
                Faults = [.. plan.Faults.Where(fault => fault.Kind != FaultKind.StartAdvances)
                    .Select(fault => fault with { At = fault.At * Stretch, Lasts = fault.Lasts * Stretch })],
            },
        };
    }

    private static string GroupIn(int partition, string prefix) =>
        Enumerable.Range(0, 100).Select(number => $"{prefix}-{number}")
            .First(name => CoordinatorTopics.PartitionOf(name, 2).Value == partition);

    private static ClusterPlan CutOff(ClusterPlan plan, SimRandom random)
    {
        Aim quietCoordinator = new(AimKind.Node, (int)plan.Topics[GroupLog].Partitions[1].Leader.Node.Value);
        Aim aim = random.Chance(400) ? quietCoordinator : new Aim(AimKind.PartitionLeader, random.Chance(700) ? GroupLog : 0);
        TimeSpan at = TimeSpan.FromMilliseconds(random.Between(300, 1_500));
        TimeSpan lasts = at + KafkaOracle.FailoverMax + TimeSpan.FromMilliseconds(100);
        Fault cut = new(1, at, FaultKind.Isolate, aim, aim, lasts, 0);
        Fault reset = cut with { Number = 2, Kind = FaultKind.BreakLinks };
        return plan with { Kafka = KafkaScenario.CutOff, Lasts = lasts, Faults = random.Chance(300) ? [cut, reset] : [cut] };
    }
}
