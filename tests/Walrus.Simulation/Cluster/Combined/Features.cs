using System.Collections.Immutable;

namespace Walrus.Simulation.Cluster;

/// <summary>The clients that run in a seed.</summary>
[Flags]
internal enum Workloads
{
    None = 0,
    Native = 1,
    ClassicGroups = 2,
    ConsumerGroups = 4,
    Transactions = 8,
    Compaction = 16,
    Schemas = 32,
}

internal enum FsyncMode
{
    Each,
    Interval,
    None,
}

/// <summary>What a combined seed uses. Each property is drawn independently of the others.</summary>
internal sealed record Features
{
    private static readonly ImmutableArray<Workloads> AllWorkloads = [.. Enum.GetValues<Workloads>().Skip(1)];

    public Workloads Workloads { get; private init; }

    public bool Tiering { get; private init; }

    public bool Retention { get; private init; }

    public bool DiskFaults { get; private init; }

    public bool PowerLoss { get; private init; }

    public bool MemberChanges { get; private init; }

    public bool LastingFault { get; private init; }

    public bool Weeks { get; private init; }

    public bool Mirror { get; private init; }

    public bool Reassignments { get; private init; }

    public bool Queues { get; private init; }

    public bool KeyOrder { get; private init; }

    public bool Schedules { get; private init; }

    public ZonePlan? Zones { get; private init; }

    public FsyncMode Fsync { get; private init; }

    public int Nodes { get; private init; }

    /// <summary>The configured value. The node count caps the actual one.</summary>
    public int ReplicationFactor { get; private init; }

    /// <summary>Every feature, and whether this seed has it. Features with the same text before <c>=</c> exclude each other.</summary>
    public IEnumerable<(string Name, bool IsOn)> Flags =>
    [
        .. AllWorkloads.Select(workload => ($"{workload}", Workloads.HasFlag(workload))),
        (nameof(Tiering), Tiering),
        (nameof(Retention), Retention),
        (nameof(DiskFaults), DiskFaults),
        (nameof(PowerLoss), PowerLoss),
        (nameof(MemberChanges), MemberChanges),
        (nameof(LastingFault), LastingFault),
        (nameof(Weeks), Weeks),
        (nameof(Mirror), Mirror),
        (nameof(Queues), Queues),
        (nameof(KeyOrder), KeyOrder),
        (nameof(Schedules), Schedules),
        (nameof(Reassignments), Reassignments),
        (nameof(Zones), Zones is not null),
        .. Enum.GetValues<FsyncMode>().Select(mode => ($"Fsync={mode}", Fsync == mode)),
        ("Nodes=1", Nodes == 1), ("Nodes=3", Nodes == 3), ("Nodes=5", Nodes == 5),
        .. Enumerable.Range(1, 3).Select(factor => ($"Replicas={factor}", ReplicationFactor == factor)),
    ];

    public static Features Of(int seed)
    {
        SimRandom random = new((ulong)seed * 0xFF51AFD7ED558CCD);
        Features features = new()
        {
            Workloads = AllWorkloads.Where(_ => random.Chance(300)).Aggregate(random.Pick(AllWorkloads), (all, one) => all | one),
            Tiering = random.Chance(400),
            Retention = random.Chance(350),
            DiskFaults = random.Chance(350),
            PowerLoss = random.Chance(600),
            MemberChanges = random.Chance(250),
            LastingFault = random.Chance(200),
            Weeks = random.Chance(120),
            Fsync = random.PickWeighted([(FsyncMode.Each, 3), (FsyncMode.Interval, 1), (FsyncMode.None, 1)]),
            Nodes = random.PickWeighted([(1, 1), (3, 3), (5, 1)]),
            ReplicationFactor = random.PickWeighted([(1, 1), (2, 1), (3, 3)]),
            Mirror = seed % 5 == 4,
            Queues = seed % 16 is 0 or 2 or 8 or 14,
            KeyOrder = seed % 16 is 2 or 14,
            Schedules = seed % 16 is 12 or 14,
            Reassignments = seed % 7 == 3,
        };
        return ZonePlan.Draw(seed, features) is { } zones ? features with { Zones = zones, Nodes = zones.Racks.Length } : features;
    }

    public override string ToString() => string.Join(' ', Flags.Where(static flag => flag.IsOn).Select(static flag => flag.Name));
}
