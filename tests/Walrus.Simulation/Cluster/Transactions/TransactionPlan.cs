using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>The plans with transactional clients. They have their own range of seeds, so that they do not change any other seed.</summary>
internal static class TransactionPlan
{
    public const int FirstSeed = 70_000_000;
    public const int SeedCount = 10_000_000;

    /// <summary>Every transaction writes each of its inputs to both topics.</summary>
    public static readonly string[] Topics = ["output-0", "output-1"];

    public static bool Includes(int seed) => seed is >= FirstSeed and < FirstSeed + SeedCount;

    /// <summary>
    /// Adds the coordinators' topics to a plan without disk and membership faults. A third of the seeds compact one topic.
    /// </summary>
    public static ClusterPlan From(ClusterPlan plan)
    {
        SimRandom random = new((ulong)plan.Seed * 0xBF58476D1CE4E5B9);
        CreateTopic cursors = plan.Topics[KafkaPlan.GroupLog];
        CreateTopic[] coordinators =
        [
            .. new[] { TransactionTopic.Name, GroupTopic.Name }.Select(name => cursors with
            {
                Name = name,
                Partitions = random.Chance(500) ? cursors.Partitions : plan.Topics[random.Below(2)].Partitions,
                Configuration = CoordinatorTopics.Configuration with { SegmentEntriesMax = random.Between(15, 60) },
            }),
        ];
        ClusterPlan compacted = CompactionPlan.From(plan);
        bool compacts = plan.Seed % 3 == 0;
        return plan with
        {
            Workloads = Workloads.Transactions,
            Level = FormatLevel.Newest,
            Compaction = compacts ? compacted.Compaction : null,

            // Faults target the first three topics.
            Topics =
            [
                (compacts ? compacted : plan).Topics[0] with { Name = new TopicName(Topics[0]) },
                plan.Topics[1] with { Name = new TopicName(Topics[1]) },
                .. random.Chance(700) ? coordinators : coordinators.Reverse(),
                cursors,
            ],
            HasGroups = false,
            Lasts = plan.Lasts * 2,
            Faults =
            [
                .. plan.Faults.Where(fault => fault.Kind is not (FaultKind.StartAdvances or FaultKind.LevelRises))
                    .Select(fault => fault with { At = fault.At * 2 }),
            ],
        };
    }
}
