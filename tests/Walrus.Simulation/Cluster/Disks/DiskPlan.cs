using Walrus.Cluster;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// What is planned for a seed's disks and for what they hold: faults, and what topics keep. Drawn from numbers of its own: a seed that gets
/// nothing of it has the same story as before there was such a plan.
/// </summary>
internal sealed record DiskPlan
{
    /// <summary>Makes the numbers of this plan others than those of the world.</summary>
    private const ulong Stream = 0xD15C_D15C_D15C_D15C;

    private const int NodesAtWorst = 5;

    private static readonly (FaultKind Kind, int Weight)[] Kinds =
    [
        (FaultKind.DiskFills, 3), (FaultKind.FlushFails, 4), (FaultKind.WriteFails, 2), (FaultKind.BitFlips, 5), (FaultKind.DiskLost, 6),
    ];

    /// <summary>All copies again and again: a world does not last long.</summary>
    public static ScrubOptions Scrubbing { get; } = new(1L << 30, TimeSpan.FromMilliseconds(400));

    /// <summary>Nothing of it.</summary>
    public static DiskPlan None { get; } = new();

    /// <summary>Nodes of the world.</summary>
    public int NodeCount { get; init; }

    /// <summary>What befalls disks, and what makes it worse, in no order.</summary>
    public IReadOnlyList<Fault> Faults { get; init; } = [];

    /// <summary>Bytes of a journal file; small ones are packed while the world lasts.</summary>
    public long JournalFileBytes { get; init; } = 1024 * 1024;

    /// <summary>What each topic of the clients keeps.</summary>
    public IReadOnlyList<RetentionBounds> Retention { get; init; } = [RetentionBounds.Keep, RetentionBounds.Keep];

    /// <summary>How often it is looked whether something is to be given up.</summary>
    public TimeSpan RetentionInterval => IsAnythingTrimmed ? TimeSpan.FromMilliseconds(150) : Limits.ClusterRetentionInterval;

    /// <summary>
    /// Whether something may befall disks; then copies are scrubbed, and the members of the metadata group are cared for.
    /// </summary>
    public bool AreDisksStruck => Faults.Count > 0;

    /// <summary>Whether anything may ever be given up.</summary>
    public bool IsAnythingTrimmed => Retention.Any(bounds => bounds != RetentionBounds.Keep);

    /// <summary>The plan of a seed whose world has so many nodes and lasts so long.</summary>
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
    /// A follower loses its disk after it was the only one to acknowledge what the leader wrote, for the other was cut off; the leader
    /// dies, and the two are there again before it is. Who then took the empty copy for all there was would give up what was acknowledged.
    /// Five nodes, so that the metadata group goes on meanwhile.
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
            // Something must be sealed by then.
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
