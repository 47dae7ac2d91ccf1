using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>Builds the plan of a seed from the <see cref="Features"/> that the seed draws.</summary>
internal sealed class CombinedPlan
{
    public const int FirstSeed = 200_000_000;

    private readonly Features _features;
    private readonly SimRandom _random;
    private readonly TimeSpan _lasts;

    private CombinedPlan(int seed)
    {
        (_features, _random) = (Features.Of(seed), new SimRandom((ulong)seed * 0xC4CEB9FE1A85EC53));
        _lasts = TimeSpan.FromMilliseconds(_random.Between(2_000, 5_000));
    }

    private int Replicas => Math.Min(_features.ReplicationFactor, _features.Nodes);

    public static bool Includes(int seed) => seed >= FirstSeed;

    public static ClusterPlan Of(int seed) => new CombinedPlan(seed).Build(seed);

    private bool Runs(Workloads any) => (_features.Workloads & any) != Workloads.None;

    private ClusterPlan Build(int seed)
    {
        DiskPlan disks = new()
        {
            NodeCount = _features.Nodes,
            Faults = _features.DiskFaults ? [.. Enumerable.Range(0, _random.Between(1, 3)).Select(_ => DiskFault())] : [],
            JournalFileBytes = _random.Pick([128L, 1024L]) * 1024,
            Retention = _features.Retention ? [DiskPlan.Bounds(_random), DiskPlan.Bounds(_random)] : DiskPlan.None.Retention,
        };
        CompactionPlan? compaction = Runs(Workloads.Compaction) ? CompactionPlan.Draw(_random) with { Topic = "table" } : null;
        CreateTopic[] topics = [.. Topics(disks, compaction)];
        ClusterPlan plan = new()
        {
            Seed = seed,
            Features = _features,
            Workloads = _features.Workloads,
            Level = FormatLevel.Newest,
            NodeCount = _features.Nodes,
            ReplicationFactor = _features.ReplicationFactor,
            Fsync = _features.Fsync switch
            {
                FsyncMode.Each => FsyncSchedule.SyncEach,
                FsyncMode.Interval => FsyncSchedule.Every(TimeSpan.FromMilliseconds(200)),
                _ => FsyncSchedule.NoFsync,
            },
            Topics = topics,
            SegmentEntries = _random.Between(6, 40),
            MonitorInterval = TimeSpan.FromMilliseconds(_random.Between(40, 400)),
            Lasts = _lasts,
            Disks = disks,
            Compaction = compaction,
            HasGroups = Runs(Workloads.Native) && _random.Chance(500),
            HasPipelining = Runs(Workloads.Native) && _random.Chance(300),
            HasMemberChanges = _features.MemberChanges,
            LastingFault = _features.LastingFault ? LastingFault.Draw(_random, _features, _lasts) : null,
            Faults =
            [
                .. Faults().Concat(disks.Faults).OrderBy(static fault => fault.At)
                    .Select((fault, index) => fault with { Number = index + 1, Aim = AtAnyTopic(fault.Aim) }),
            ],
        };
        return _features.Tiering ? TierPlan.AddTo(plan, _random) : plan;

        Aim AtAnyTopic(Aim aim) => aim.Kind == AimKind.PartitionLeader ? aim with { Number = _random.Below(topics.Length) } : aim;
    }

    private IEnumerable<CreateTopic> Topics(DiskPlan disks, CompactionPlan? compaction)
    {
        CreateTopic[] plain = [.. ClusterPlan.PlainTopics.Select((name, index) => Topic(name, disks.Retention[index]))];
        CreateTopic[] outputs = [.. TransactionPlan.Topics.Select(name => Topic(name, RetentionBounds.Keep))];
        return
        [
            .. plain,
            Topic(CursorTopic.Name, CursorTopic.Configuration, partitions: 1) with { AcceptsAnyCount = true },
            CoordinatorTopic(GroupTopic.Name),
            .. Runs(Workloads.Transactions) || _features.Weeks ? new[] { CoordinatorTopic(TransactionTopic.Name) } : [],
            .. Runs(Workloads.Transactions) ? new[] { compaction?.Compact(outputs[0], _random) ?? outputs[0], outputs[1] } : [],
            .. Runs(Workloads.ConsumerGroups) ? new[] { ConsumerGroupWorkload.TopicLike(outputs[1]) } : [],
            .. compaction is null ? [] : new[] { compaction.Compact(Topic(compaction.Topic, disks.Retention[0]), _random) },
            .. _features.Queues ? QueueWorkload.Topics.Select(name => Topic(name, QueueWorkload.Configuration, partitions: 2)) : [],
            .. _features.Schedules ? ScheduleWorkload.Topics.Select(one => Topic(one.Name, one.Configuration, partitions: 1)) : [],
        ];
    }

    private CreateTopic CoordinatorTopic(TopicName name) =>
        Topic(name, CoordinatorTopics.Configuration with { SegmentEntriesMax = _random.Between(40, 90) }, partitions: 2);

    private CreateTopic Topic(string name, RetentionBounds retention) => Topic(
        new TopicName(name), TopicConfiguration.Default with { Retention = retention == RetentionBounds.Keep ? null : retention }, 1);

    private CreateTopic Topic(TopicName name, TopicConfiguration configuration, int partitions) => new()
    {
        Name = name,
        Configuration = configuration,
        Partitions = [.. Enumerable.Range(0, partitions).Select(_ => ClusterPlan.On(_random.Below(100), _features.Nodes, Replicas))],
    };

    /// <summary>The simulator can replace a store only while the members are fixed. Only a replicated record survives its disk.</summary>
    private Fault DiskFault()
    {
        Fault fault = DiskPlan.Strike(_random, _features.Nodes, _lasts);
        bool losesData = fault.Kind is FaultKind.DiskLost or FaultKind.BitFlips;
        return losesData && (_features.MemberChanges || Replicas == 1 || (_features.PowerLoss && _features.Fsync != FsyncMode.Each))
            ? fault with { Kind = _random.Pick([FaultKind.DiskFills, FaultKind.WriteFails]) }
            : fault;
    }

    private IEnumerable<Fault> Faults()
    {
        // Without a flush for each write, a power failure loses acknowledged records unless another replica has them.
        bool isFlushed = _features.Fsync == FsyncMode.Each;
        foreach ((int index, Fault fault) in ClusterPlan.DrawFaults(_random, _features.Nodes, _lasts).Index())
        {
            bool losesPower = fault.Kind is FaultKind.PowerCut or FaultKind.PowerCutAtFlush or FaultKind.PowerCutAll;
            yield return index == 0 && _features.PowerLoss && (isFlushed || Replicas == 3) ? fault with { Kind = FaultKind.PowerCut }
                : losesPower && !(_features.PowerLoss && isFlushed) ? fault with { Kind = FaultKind.Kill }
                : fault;
        }

        if (_features.Schedules && _random.Chance(600))
        {
            FaultKind kind = _random.Pick([FaultKind.ClockAhead, FaultKind.ClockAhead, FaultKind.ClockBehind, FaultKind.ClockStops]);
            Aim node = new(AimKind.Node, _random.Between(1, _features.Nodes));
            yield return new Fault(0, _lasts * _random.Below(100) / 100, kind, node, node, _lasts, _random.Below(3));
        }

        // The only founder cannot be removed, because new nodes join through a founder.
        foreach (Fault change in _features.MemberChanges ? MemberPlan.Draw(_random, _features.Nodes, _lasts) : [])
        {
            if (_features.Nodes > 1 || change.Kind != FaultKind.Remove)
            {
                yield return change;
            }
        }
    }
}
