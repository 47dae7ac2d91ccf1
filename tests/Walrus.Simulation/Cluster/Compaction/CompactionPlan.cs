using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The plans whose first topic is compacted. They have their own range of seeds, so that they do not change any other seed.
/// </summary>
/// <param name="MaxKeys">The size of the key map. Small maps need several passes.</param>
/// <param name="ChunkBytes">The size of a pass's reads and writes.</param>
/// <param name="BytesPerSecond">The rate limit. Slow passes are hit by more faults.</param>
/// <param name="MinLag">The topic's <c>min.compaction.lag.ms</c>.</param>
internal sealed record CompactionPlan(int MaxKeys, int ChunkBytes, long BytesPerSecond, TimeSpan MinLag)
{
    public const int FirstSeed = 60_000_000;
    public const int SeedCount = 10_000_000;

    public static readonly TimeSpan DeleteRetention = TimeSpan.FromSeconds(1);

    /// <summary>Whether the seed ends only after all tombstones have expired, which takes most of its steps.</summary>
    public bool AwaitsExpiry { get; init; }

    /// <summary>The topic of <see cref="CompactionWorkload"/>.</summary>
    public string Topic { get; init; } = ClusterPlan.PlainTopics[0];

    public static bool Includes(int seed) => seed is >= FirstSeed and < FirstSeed + SeedCount;

    /// <summary>Keeps a plan's faults. Some seeds have one fault instead: a node that is isolated until tombstones have expired.</summary>
    public static ClusterPlan From(ClusterPlan plan)
    {
        SimRandom random = new((ulong)plan.Seed * 0xD6E8FEB86659FD93);
        CompactionPlan compaction = Draw(random);
        bool isAway = plan.Seed % 8 == 0 && !plan.Disks.AreDisksStruck && !plan.HasMemberChanges;
        CreateTopic topic = compaction.Compact(plan.Topics[0], random);
        Aim away = new(AimKind.Node, random.Between(1, 3));
        TimeSpan lasts = isAway ? TimeSpan.FromSeconds(9) : plan.Lasts * 1.5;
        return plan with
        {
            Compaction = compaction with { AwaitsExpiry = plan.Seed % 4 == 1 },
            Level = FormatLevel.Newest,
            Topics = [topic, .. plan.Topics.Skip(1)],
            Workloads = Workloads.Compaction,
            HasGroups = false,
            Lasts = lasts,
            Faults = isAway
                ? [new Fault(1, TimeSpan.FromMilliseconds(random.Between(150, 600)), FaultKind.Isolate, away, away, lasts, 0)]
                : [.. plan.Faults.Where(fault => fault.Kind != FaultKind.LevelRises).Select(Adapt)],
        };

        // Faults depend on each other's timing, so they shift together. Those that write records of their own hit the other topic.
        Fault Adapt(Fault fault) => fault with
        {
            At = fault.At + (plan.Lasts / 2),
            Aim = fault.Kind is FaultKind.LastWitness or FaultKind.LoneLeader ? fault.Aim with { Number = 1 } : fault.Aim,
        };
    }

    public static CompactionPlan Draw(SimRandom random) => new(
        random.Pick([3, 12, 1_000]),
        random.Pick([150, 600, 100_000]),
        random.Pick([8_000L, 1_000_000L]),
        TimeSpan.FromMilliseconds(random.Pick([0, 0, 700])));

    public CreateTopic Compact(CreateTopic topic, SimRandom random)
    {
        ExtraTopicSettings settings = ExtraTopicSettings.None
            .With(ExtraTopicSettings.CleanupPolicy, topic.Configuration.Retention is null ? "compact" : "compact,delete")!
            .With(CompactionSettings.DeleteRetention, $"{DeleteRetention.TotalMilliseconds}")!
            .With(CompactionSettings.MinLag, $"{MinLag.TotalMilliseconds}")!
            .With(CompactionSettings.DirtyRatio, random.Pick(["0", "0.5"]))!
            .With(CompactionSettings.MaxLag, "2000")!
            .With(CompactionSettings.SegmentAge, $"{random.Between(200, 1_500)}")!;
        return topic with { Configuration = topic.Configuration with { Extra = settings } };
    }

    public CompactionOptions ApplyTo(CompactionOptions options) => options with
    {
        Interval = TimeSpan.FromMilliseconds(100),
        MinAge = TimeSpan.FromMilliseconds(100),
        MaxKeys = MaxKeys,
        ChunkBytes = ChunkBytes,
        BytesPerSecond = BytesPerSecond,
        NewSeed = static () => 1,
    };
}
