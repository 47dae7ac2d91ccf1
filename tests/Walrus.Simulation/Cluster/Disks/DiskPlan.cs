using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// A seed's disk faults and retention settings. They have their own random stream, so they do not alter the seeds without them.
/// </summary>
internal sealed record DiskPlan
{
    /// <summary>Separates this plan's random stream from the world's.</summary>
    private const ulong Stream = 0xD15C_D15C_D15C_D15C;

    private const int NodesAtWorst = 5;

    private static readonly (FaultKind Kind, int Weight)[] Kinds =
    [
        (FaultKind.DiskFills, 3), (FaultKind.FlushFails, 4), (FaultKind.WriteFails, 2), (FaultKind.BitFlips, 5), (FaultKind.DiskLost, 6),
    ];

    /// <summary>Scrubs all replicas frequently, because a run is short.</summary>
    public static ScrubOptions Scrubbing { get; } = new(1L << 30, TimeSpan.FromMilliseconds(400));

    /// <summary>No disk faults and no retention.</summary>
    public static DiskPlan None { get; } = new();

    /// <summary>The number of nodes.</summary>
    public int NodeCount { get; init; }

    /// <summary>The disk faults and the faults that accompany them, unordered.</summary>
    public IReadOnlyList<Fault> Faults { get; init; } = [];

    /// <summary>The size of a journal file. Small files are packed during the run.</summary>
    public long JournalFileBytes { get; init; } = 1024 * 1024;

    /// <summary>The retention of each client topic.</summary>
    public IReadOnlyList<RetentionBounds> Retention { get; init; } = [RetentionBounds.Keep, RetentionBounds.Keep];

    /// <summary>The interval between retention checks.</summary>
    public TimeSpan RetentionInterval => IsAnythingTrimmed ? TimeSpan.FromMilliseconds(150) : ClusterRetention.RetentionInterval;

    /// <summary>Whether the plan has disk faults. Nodes then scrub their replicas, and repair the metadata group's membership.</summary>
    public bool AreDisksStruck => Faults.Count > 0;

    /// <summary>Whether any topic has a retention limit.</summary>
    public bool IsAnythingTrimmed => Retention.Any(bounds => bounds != RetentionBounds.Keep);

    /// <summary>Draws the plan for a seed with this node count and duration.</summary>
    public static DiskPlan Of(int seed, int nodes, TimeSpan lasts)
    {
        SimRandom random = new(((ulong)seed * 0x9E3779B97F4A7C15) ^ Stream);
        int faults = random.Chance(350) ? random.Between(1, 3) : 0;
        bool trims = random.Chance(250);
        bool isWorst = faults > 0 && random.Chance(250);
        return new DiskPlan
        {
            NodeCount = isWorst ? NodesAtWorst : nodes,
            Faults = isWorst ? WorstMoment(random) : [.. Enumerable.Range(0, faults).Select(_ => Strike(random, nodes, lasts))],
            JournalFileBytes = faults > 0 ? random.Pick([64L, 128L, 1024L]) * 1024 : None.JournalFileBytes,
            Retention = trims ? [Bounds(random), random.Chance(500) ? Bounds(random) : RetentionBounds.Keep] : None.Retention,
        };
    }

    /// <summary>
    /// One follower is isolated, so only the other acknowledges the leader's writes. That follower loses its disk, the leader dies, and
    /// both followers return before it. A failover that trusts the empty replica would lose acknowledged records. With five nodes, the
    /// metadata group keeps its majority.
    /// </summary>
    private static Fault[] WorstMoment(SimRandom random)
    {
        int topic = random.Below(3);
        int began = random.Between(50, 700);
        int lost = began + random.Between(100, 400);
        return
        [
            Fault(FaultKind.Isolate, AimKind.LastFollower, began, lost + 20 - began),
            Fault(FaultKind.DiskLost, AimKind.FirstFollower, lost, random.Between(5, 100)),
            Fault(FaultKind.Kill, AimKind.PartitionLeader, lost + 1, random.Between(1_500, 3_000)),
        ];

        Fault Fault(FaultKind kind, AimKind aim, int at, int lasts) =>
            new(
                0,
                TimeSpan.FromMilliseconds(at),
                kind,
                new Aim(aim, topic),
                default,
                TimeSpan.FromMilliseconds(lasts),
                random.Below(int.MaxValue));
    }

    public static Fault Strike(SimRandom random, int nodes, TimeSpan lasts)
    {
        FaultKind kind = random.PickWeighted(Kinds);
        int end = (int)lasts.TotalMilliseconds;
        return new Fault(
            0,
            // A bit flip needs stored records, so it comes late.
            TimeSpan.FromMilliseconds(kind == FaultKind.BitFlips ? random.Between(end / 2, end) : random.Below(end)),
            kind,
            random.Chance(500) ? new Aim(AimKind.PartitionLeader, random.Below(3)) : new Aim(AimKind.Node, random.Between(1, nodes)),
            default,
            TimeSpan.FromMilliseconds(random.Between(20, 1_200)),
            random.Below(int.MaxValue));
    }

    public static RetentionBounds Bounds(SimRandom random) => random.Chance(500)
        ? new RetentionBounds(AgeMax: null, BytesMax: random.Between(200, 6_000))
        : new RetentionBounds(AgeMax: TimeSpan.FromMilliseconds(random.Between(100, 2_000)), BytesMax: null);
}
