using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The plans whose topics are tiered. Each is a plain, compacted or transactional plan with a faulty object store added. They have their
/// own range of seeds, so that they do not change any other seed.
/// </summary>
/// <param name="Settings">The tier settings of both topics.</param>
/// <param name="ChunkBytes">The chunk size of objects.</param>
/// <param name="CacheBytes">The cache size. A small cache makes readers wait for memory.</param>
/// <param name="FaultsPerMille">How often a request fails, is slow or carries corrupt data.</param>
/// <param name="Outage">When the store is down, as times since the start.</param>
internal sealed record TierPlan(
    ExtraTopicSettings Settings, int ChunkBytes, long CacheBytes, int FaultsPerMille, (TimeSpan From, TimeSpan To) Outage)
{
    public const int FirstSeed = 100_000_000;
    public const int SeedCount = 10_000_000;

    public static bool Includes(int seed) => seed is >= FirstSeed and < FirstSeed + SeedCount;

    public static ClusterPlan Of(int seed)
    {
        SimRandom random = new((ulong)seed * 0x94D049BB133111EB);
        ClusterPlan plan = ClusterPlan.Of(((seed - FirstSeed) / 5) + (seed % 5) switch
        {
            3 => CompactionPlan.FirstSeed,
            4 => TransactionPlan.FirstSeed,
            var plain => 1 + (plain * 2_000_000),
        });
        return AddTo(plan with { Seed = seed }, random);
    }

    public static ClusterPlan AddTo(ClusterPlan plan, SimRandom random)
    {
        (string name, string value) = random.Pick([(TierSettings.LocalBytes, "0"), (TierSettings.LocalAge, "300")]);
        ExtraTopicSettings settings = ExtraTopicSettings.None.With(TierSettings.Enable, "true")!.With(name, value)!
            .With(CompactionSettings.SegmentAge, $"{random.Between(200, 1_500)}")!;
        TimeSpan down = plan.Lasts * random.Below(100) / 100;
        return plan with
        {
            Level = FormatLevel.Newest,
            Faults = [.. plan.Faults.Where(fault => fault.Kind != FaultKind.LevelRises)],
            Topics = [.. plan.Topics.Select(topic => topic.Name.IsReserved ? topic : Tiered(topic, settings))],
            Tier = new TierPlan(
                settings,
                random.Pick([200, 1_000, 100_000]),
                random.Pick([3_000, 1_000_000]),
                random.Pick([0, 20, 100]),
                (down, down + TimeSpan.FromMilliseconds(random.Pick([0, 200, 1_500])))),
        };
    }

    public TierOptions OptionsFor(SimBucket bucket, Mistake mistake, SimRandom random) =>
        new(new SimObjectStore(bucket, mistake as TierMistake), () => new Guid(random.Below(int.MaxValue), 1, 1, new byte[8]))
        {
            ChunkBytes = ChunkBytes,
            CacheBytes = CacheBytes,
            Interval = TimeSpan.FromMilliseconds(40),
            SlowInterval = TimeSpan.FromMilliseconds(400),
            SweepInterval = TimeSpan.FromSeconds(5),
        };

    private static CreateTopic Tiered(CreateTopic topic, ExtraTopicSettings tier) => topic with
    {
        Configuration = topic.Configuration with
        {
            Extra = tier.Names.Aggregate(topic.Configuration.Extra, (all, name) => all.With(name, all.Find(name) ?? tier.Find(name))!),
        },
    };
}
