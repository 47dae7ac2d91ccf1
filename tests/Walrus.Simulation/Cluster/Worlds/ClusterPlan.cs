using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>A seed's cluster, workloads and faults. They are planned before the run, so that a failing plan can be shrunk.</summary>
internal sealed record ClusterPlan
{
    private const int AlonePerMille = 250;

    private static readonly (FaultKind Kind, int Weight)[] Kinds =
    [
        (FaultKind.Kill, 14), (FaultKind.PowerCut, 14), (FaultKind.PowerCutAtFlush, 14), (FaultKind.PowerCutAll, 5), (FaultKind.Pause, 10),
        (FaultKind.Isolate, 10), (FaultKind.OneWay, 10),
        (FaultKind.CutPair, 8), (FaultKind.BreakLinks, 6), (FaultKind.SlowLinks, 4), (FaultKind.ClockAhead, 2), (FaultKind.ClockBehind, 2),
        (FaultKind.ClockStops, 1),
    ];

    /// <summary>The topics that native clients and the clients of classic Kafka groups share.</summary>
    public static IReadOnlyList<string> PlainTopics { get; } = ["topic-0", "topic-1"];

    public required int Seed { get; init; }

    /// <summary>Null in a focused seed.</summary>
    public Features? Features { get; init; }

    public Workloads Workloads { get; init; } = Workloads.Native;

    public FsyncSchedule Fsync { get; init; } = FsyncSchedule.SyncEach;

    public int ReplicationFactor { get; init; } = TopicConfiguration.ReplicationFactorDefault;

    public LastingFault? LastingFault { get; init; }

    public required int NodeCount { get; init; }

    /// <summary>The cluster's initial format version.</summary>
    public required FormatLevel Level { get; init; }

    /// <summary>Topics that clients use; each has one partition.</summary>
    public required IReadOnlyList<CreateTopic> Topics { get; init; }

    /// <summary>The number of records after which a segment rolls over.</summary>
    public required int SegmentEntries { get; init; }

    /// <summary>The interval between rollover checks.</summary>
    public required TimeSpan MonitorInterval { get; init; }

    /// <summary>The duration of the load and the faults.</summary>
    public required TimeSpan Lasts { get; init; }

    /// <summary>All faults, ordered by time.</summary>
    public required IReadOnlyList<Fault> Faults { get; init; }

    /// <summary>Whether native consumer groups also run.</summary>
    public required bool HasGroups { get; init; }

    /// <summary>Whether some writers pipeline their requests.</summary>
    public required bool HasPipelining { get; init; }

    /// <summary>The initial nodes.</summary>
    public IReadOnlyList<int> Founders => [.. Enumerable.Range(1, NodeCount)];

    /// <summary>The initial nodes, and those that join later.</summary>
    public IEnumerable<int> Everybody =>
        Founders.Concat(Faults.Where(fault => fault.Kind == FaultKind.Join).Select(fault => fault.Aim.Number));

    public bool HasWrongClocks => WrongClocks > 0;

    /// <summary>The most clocks that can be wrong at once.</summary>
    public int WrongClocks => Faults.Count(fault => fault.Kind is FaultKind.ClockAhead or FaultKind.ClockBehind or FaultKind.ClockStops);

    /// <summary>Whether nodes join or are removed.</summary>
    public required bool HasMemberChanges { get; init; }

    /// <summary>The disk faults and the retention settings.</summary>
    public required DiskPlan Disks { get; init; }

    /// <summary>What happens to the clients of classic Kafka groups.</summary>
    public KafkaScenario Kafka { get; init; }

    /// <summary>Set if a topic is compacted.</summary>
    public CompactionPlan? Compaction { get; init; }

    /// <summary>Set if the topics are tiered.</summary>
    public TierPlan? Tier { get; init; }

    /// <summary>The plan of a seed.</summary>
    public static ClusterPlan Of(int seed) =>
        CombinedPlan.Includes(seed) ? CombinedPlan.Of(seed) : TierPlan.Includes(seed) ? TierPlan.Of(seed) : Draw(seed);

    /// <summary>Draws process, network and clock faults.</summary>
    public static List<Fault> DrawFaults(SimRandom random, int nodes, TimeSpan lasts)
    {
        int count = random.Between(1, 6);
        List<Fault> faults = [];
        for (int i = 0; i < count; i++)
        {
            faults.Add(new Fault(
                0,
                TimeSpan.FromMilliseconds(random.Below((int)lasts.TotalMilliseconds)),
                random.PickWeighted(Kinds),
                Aimed(random, nodes),
                Aimed(random, nodes),
                TimeSpan.FromMilliseconds(random.Chance(300) ? random.Between(1, 100) : random.Between(100, 3_000)),
                random.Below(int.MaxValue)));
        }

        return faults;
    }

    private static ClusterPlan Draw(int seed)
    {
        SimRandom random = new((ulong)seed * 0x9E3779B97F4A7C15);
        int nodes = random.Chance(150) ? 5 : 3;
        TimeSpan lasts = TimeSpan.FromMilliseconds(random.Between(1_200, 3_600));
        List<Fault> faults = DrawFaults(random, nodes, lasts);
        bool hasCoordinators = TransactionPlan.Includes(seed) || ConsumerGroupWorkload.Includes(seed) || SchemaWorkload.Includes(seed);
        bool isKafka = KafkaPlan.Includes(seed) || hasCoordinators;
        DiskPlan disks = isKafka ? DiskPlan.None with { NodeCount = nodes } : DiskPlan.Of(seed, nodes, lasts);
        // A node with a lost disk rejoins through StoreReplacement, which needs a fixed membership.
        List<Fault> changes = isKafka || disks.AreDisksStruck ? [] : MemberPlan.Draw(seed, nodes, lasts);
        List<Fault> witnesses = hasCoordinators ? [] : WitnessPlan.Draw(seed, lasts);
        bool isAnyAlone = !isKafka
            && !disks.AreDisksStruck
            && changes.Count == 0
            && witnesses.Count == 0
            && new SimRandom((ulong)seed * 0xA24BAED4963EE407).Chance(AlonePerMille);
        ClusterPlan plan = new()
        {
            Seed = seed,
            Level = LevelPlan.Of(seed),
            NodeCount = disks.NodeCount,
            Topics =
            [
                .. Enumerable.Range(0, 2).Select(topic =>
                    Topic(PlainTopics[topic], topic, disks.NodeCount, disks.Retention[topic], isAlone: topic == 1 && isAnyAlone)),
                CursorsOf(disks.NodeCount),
            ],
            SegmentEntries = random.Between(4, 25),
            MonitorInterval = TimeSpan.FromMilliseconds(random.Between(40, 400)),
            Lasts = lasts,
            Disks = disks,
            HasGroups = GroupClients.AreIn(seed),
            HasPipelining = PipeliningClient.AreIn(seed),
            HasMemberChanges = changes.Count > 0,
            Faults =
            [
                .. faults.Concat(disks.Faults).Concat(changes).Concat(witnesses).Concat(LevelPlan.Draw(seed, lasts))
                .OrderBy(fault => fault.At).Select((fault, i) => fault with { Number = i + 1 }),
            ],
        };
        return TransactionPlan.Includes(seed) ? TransactionPlan.From(plan)
            : SchemaWorkload.Includes(seed) ? SchemaWorkload.PlanFrom(plan)
            : hasCoordinators ? ConsumerGroupWorkload.PlanFrom(plan)
            : isKafka ? KafkaPlan.From(plan)
            : CompactionPlan.Includes(seed) ? CompactionPlan.From(plan) : plan;
    }

    /// <param name="name">The topic's name.</param>
    /// <param name="topic">The topic's index.</param>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="retention">The topic's retention.</param>
    /// <param name="isAlone">Whether the topic has one replica. Its segment then continues on that node after a restart.</param>
    private static CreateTopic Topic(string name, int topic, int nodes, RetentionBounds retention, bool isAlone) => new()
    {
        Name = new TopicName(name),
        Partitions = [isAlone ? On(topic, nodes) with { Replicas = ReplicaSet.Of(On(topic, nodes).Leader.Node) } : On(topic, nodes)],
        Configuration = TopicConfiguration.Default with
        {
            Retention = retention == RetentionBounds.Keep ? null : retention,
            ReplicationFactor = isAlone ? 1 : null,
        },
    };

    private static CreateTopic CursorsOf(int nodes) =>
        new() { Name = CursorTopic.Name, Partitions = [On(2, nodes)], AcceptsAnyCount = true, Configuration = CursorTopic.Configuration };

    /// <summary>Assigns consecutive nodes, with another leader for each topic.</summary>
    public static SegmentAssignment On(int topic, int nodes, int replicas = 3)
    {
        NodeId[] on = [.. Enumerable.Range(0, replicas).Select(i => new NodeId(((topic + i) % nodes) + 1))];
        return new SegmentAssignment(new NodeIncarnation(on[0], new Incarnation(1)), ReplicaSet.Of(on));
    }

    private static Aim Aimed(SimRandom random, int nodes) => random.Below(10) switch
    {
        < 4 => new Aim(AimKind.PartitionLeader, random.Below(3)),
        < 6 => new Aim(AimKind.GroupLeader, 0),
        _ => new Aim(AimKind.Node, random.Between(1, nodes)),
    };
}
