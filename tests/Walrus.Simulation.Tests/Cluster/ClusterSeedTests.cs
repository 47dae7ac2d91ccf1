using Walrus.Simulation.Cluster;
using Walrus.Testing;

namespace Walrus.Simulation.Tests.Cluster;

/// <summary>The whole cluster, by the seed.</summary>
public sealed class ClusterSeedTests
{
    private static readonly int SeedCount = Sizes.Of("WALRUS_SIMULATION_SEEDS", 40, full: 5_000);

    /// <summary>First seeds and counts. A test has at most 500, because one that takes ten minutes counts as hung.</summary>
    public static TheoryData<int, int> Stretches()
    {
        string? chosen = Environment.GetEnvironmentVariable(Seeds.Variable);
        IReadOnlyList<int> seeds = chosen is { Length: > 0 } ? Seeds.Parse(chosen) : [1, SeedCount];
        TheoryData<int, int> stretches = [];
        foreach (int[] stretch in Enumerable.Range(seeds.Min(), seeds.Max() - seeds.Min() + 1).Chunk(500))
        {
            stretches.Add(stretch[0], stretch.Length);
        }

        if (string.IsNullOrEmpty(chosen))
        {
            // A seed with Kafka clients runs several times as long.
            stretches.Add(KafkaPlan.FirstSeed, Math.Clamp(SeedCount / 25, 8, 300));
        }

        return stretches;
    }

    [Theory]
    [MemberData(nameof(Stretches))]
    public async Task Seeds_AllOfThem_StaySafeAndGetOn(int first, int count)
    {
        FleetReport report =
            await ClusterProgram.Fleet().RunAsync(first, count, nameof(Mistake), Environment.ProcessorCount, CancellationToken.None);

        report.Failures.ShouldBeEmpty("tell one with: make simulate-cluster SEED=n");
        report.Seeds.ShouldBe(count);
        (report.Acknowledged / count).ShouldBeGreaterThan(30, "worlds in which nothing happens prove nothing");
        (report.HandedOut / count).ShouldBeGreaterThan(20);
    }

    [Fact]
    public async Task Seeds_WithACompactedTopic_HoldItsInvariants()
    {
        int count = Math.Clamp(SeedCount / 25, 8, 300);

        FleetReport report =
            await ClusterProgram.Fleet().RunAsync(CompactionPlan.FirstSeed, count, nameof(Mistake), 1, CancellationToken.None);

        report.Failures.ShouldBeEmpty("replay one with: make simulate-cluster SEED=n");
        report.Seeds.ShouldBe(count);
    }

    [Fact]
    public async Task Seeds_WithAFaultyObjectStore_KeepEveryRecordOnAReplicaOrInItsObject()
    {
        int count = Math.Clamp(SeedCount / 10, 4, 300);

        FleetReport report = await ClusterProgram.Fleet().RunAsync(TierPlan.FirstSeed, count, nameof(Mistake), 1, CancellationToken.None);

        report.Failures.ShouldBeEmpty("replay one with: make simulate-cluster SEED=n");
        report.Seeds.ShouldBe(count);
    }

    [Theory]
    [InlineData(TransactionPlan.FirstSeed)]
    [InlineData(ConsumerGroupWorkload.FirstSeed)]
    [InlineData(SchemaWorkload.FirstSeed)]
    public async Task Seeds_WithTransactionsGroupsOrSchemas_HoldTheirInvariants(int first)
    {
        int count = Math.Clamp(SeedCount / 20, 3, 300);

        FleetReport report =
            await ClusterProgram.Fleet().RunAsync(first, count, nameof(Mistake), 1, CancellationToken.None);

        report.Failures.ShouldBeEmpty("replay one with: make simulate-cluster SEED=n");
        report.Seeds.ShouldBe(count);
    }

    /// <summary>Seeds beyond the first ones that have found a fault.</summary>
    [Theory]
    [InlineData(16_090)]
    [InlineData(30_119)]
    [InlineData(33_735)]
    [InlineData(52_053)]
    [InlineData(223_573)]
    [InlineData(1_029_459)]
    [InlineData(1_054_631)]
    [InlineData(2_028_156)]
    [InlineData(4_011_053)]
    [InlineData(4_050_081)]
    [InlineData(50_200_217)]
    [InlineData(50_200_272)]
    [InlineData(50_200_423)]
    [InlineData(60_001_805)]
    [InlineData(200_002_967)]
    [InlineData(200_003_527)]
    [InlineData(60_013_165)]
    [InlineData(200_000_113)]
    [InlineData(200_000_438)]
    [InlineData(200_000_441)]
    [InlineData(200_001_076)]
    [InlineData(200_001_565)]
    [InlineData(200_002_707)]
    [InlineData(200_002_805)]
    [InlineData(300_000_261)]
    [InlineData(300_000_775)]
    [InlineData(300_003_617)]
    [InlineData(300_004_833)]
    [InlineData(300_014_618)]
    [InlineData(300_016_842)]
    [InlineData(300_022_411)] // The check did not allow for a join that arrives after its member has left.
    [InlineData(300_022_648)] // The check expected a slow node to transfer its partitions to nodes whose disks had just been full.
    [InlineData(300_022_912)] // A leader missed a disk replacement that arrived together with its segment.
    [InlineData(300_024_200)] // A reject at a new coordinator looked like a log truncation, and rewound the queue.
    [InlineData(200_000_366)] // An upload corrects the times of a single replica, whose clock is a year ahead.
    [InlineData(200_001_168)] // A replaced coordinator confirmed a release without storing it.
    [InlineData(200_004_220)] // The stopped clock of a single replica shortened a tiered segment's retention.
    [InlineData(365_201_324)] // A promotion relied on its earlier copy of a queue's finished records, which the target no longer had.
    [InlineData(365_402_264)] // An upload read a record's age after it had waited for the clocks, which shortened the retention.
    [InlineData(364_200_114)] // A leader missed a follower's power failure that arrived together with its segment.
    [InlineData(364_200_542)] // A scheduler neither delivered nor reloaded its only cached record.
    [InlineData(364_200_710)] // Of two replicas, the one whose clock was a year ahead decided a tiered segment's retention.
    [InlineData(364_400_866)] // Two restarts lost the append times of many replicas, and retention used the producers' timestamps.
    [InlineData(364_401_475)] // An overtaking batch polled without a pause during the last millisecond of its wait.
    [InlineData(200_400_033)] // The check did not allow a paused former leader to take an old batch for a retry, as Kafka does.
    [InlineData(200_400_837)] // The check gave a small key map too little time for its passes over a long log.
    [InlineData(200_400_872)] // The check expected a record to return although its accept had an unknown outcome.
    [InlineData(200_402_443)] // A reassigned partition returned to a node with a slow disk, and failed over again.
    [InlineData(260_000_257)] // While a node rejoined after the loss of its disk, one wrong clock set a segment's arrival time.
    [InlineData(261_001_838)] // A removal ended during a failover that needed the node's replica.
    [Trait("Run", "long")]
    [Trait("Gate", "yes")]
    public async Task Seed_ThatFoundAFault_EndsWell(int seed) =>
        (await ClusterProgram.Fleet().AskAsync("cluster-work", $"{seed}", "1", "1", nameof(Mistake))).TrimEnd().ShouldEndWith("ok");

    /// <summary>
    /// The last word of a line is how it ended, the one before is a hash of every choice that was made. In 5 a disk is lost, in 64 some
    /// bits flip.
    /// </summary>
    [Theory]
    [InlineData(5)]
    [InlineData(23)]
    [InlineData(64)]
    [InlineData(KafkaPlan.FirstSeed + 3)]
    [InlineData(KafkaPlan.FirstSeed + 200_201)]
    [InlineData(CombinedPlan.FirstSeed + 21)]
    [Trait("Run", "long")]
    public async Task Seed_RunAgainInAnotherProcess_BehindOthers_IsTheSame(int seed)
    {
        string alone = await ClusterProgram.Fleet().AskAsync("cluster-work", $"{seed}", "1", "1", nameof(Mistake));
        string behindOthers = await ClusterProgram.Fleet().AskAsync("cluster-work", $"{seed - 3}", "4", "1", nameof(Mistake));
        alone.TrimEnd().ShouldEndWith("ok");
        behindOthers.ShouldEndWith(alone);
    }

    [Fact]
    public async Task Seed_ToldOrNot_HappensTheSame()
    {
        string hash = (await ClusterProgram.Fleet().AskAsync("cluster-work", "7", "1", "1", nameof(Mistake))).Split(' ')[4];
        string story = await ClusterProgram.Fleet().AskAsync("cluster-explain", "7");
        story.ShouldContain(hash);
        story.TrimEnd().ShouldEndWith("passed");
    }
}
