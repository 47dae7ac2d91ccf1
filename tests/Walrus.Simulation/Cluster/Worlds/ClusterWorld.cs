using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;
using Walrus.Storage.Format;
using Walrus.Testing.Disks;
using PartitionId = Walrus.Cluster.Metadata.PartitionId;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// A cluster with its clients, faults and oracles. A run checks safety under faults, then heals everything and checks liveness.
/// </summary>
internal sealed class ClusterWorld : IDisposable
{
    private const long StepsMax = 500_000;
    private const long CombinedStepsMax = 3_000_000;
    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<int, SimNode> _up = [];
    private readonly Dictionary<int, Machine> _machines = [];
    private readonly SimScheduler _scheduler;
    private readonly StoreReplacement _replacement;
    private readonly Supervisor _supervisor;
    private readonly Casualties _casualties;
    private int _schedulers;
    private bool _isUpgraded;
    private bool _isOver;

    public ClusterWorld(ClusterPlan plan, Mistake mistake, bool isTraced)
    {
        Plan = plan;
        DiskUsage = new ShiftingDiskUsage(this);
        Mistake = mistake;
        Loop = new SimLoop(new SimRandom((ulong)plan.Seed), plan.Features is null ? StepsMax : CombinedStepsMax);
        Trace = isTraced ? new ClusterTrace(Loop) : null;
        _scheduler = NewScheduler();
        Clock = new SimClock(Loop, _scheduler);
        Network = new SimNetwork(Loop, NewScheduler()) { HearsLastWords = plan.HasMemberChanges };
        Oracle = new ClusterOracle(plan, Loop, Trace);
        Nodes = [.. plan.Founders];
        Members = new MemberPerformer(this);
        _replacement = new StoreReplacement(this);
        _supervisor = new Supervisor(this, _machines);
        _casualties = new Casualties(this, _machines);
        Bucket = plan.Tier is null ? null : new SimBucket(this, plan.Tier);
        Oracle.Metadata.Changed = Bucket is null ? null : Bucket.Check;
        Schedules = new ScheduleOracle(this);
        Oracle.Metadata.Changed += Schedules.NoteLeader;
    }

    /// <summary>Null in a run without tiered topics.</summary>
    public SimBucket? Bucket { get; }

    public ShiftingDiskUsage DiskUsage { get; }

    public ClusterPlan Plan { get; }

    public Mistake Mistake { get; }

    public SimLoop Loop { get; }

    public SimClock Clock { get; }

    /// <summary>The checks that the faults of this seed have made inapplicable.</summary>
    public List<string> SkippedChecks { get; } = [];

    public SimNetwork Network { get; }

    public ClusterOracle Oracle { get; }

    public ScheduleOracle Schedules { get; }

    public ClusterTrace? Trace { get; }

    /// <summary>The cluster's members, running or not.</summary>
    public List<int> Nodes { get; }

    /// <summary>The order in which the lasting fault picks nodes. It stays the same when others join or leave.</summary>
    public int[] LastingFaultOrder { get; set; } = [];

    public MemberPerformer Members { get; }

    /// <summary>The partitions that clients use.</summary>
    public IReadOnlyList<PartitionId> Partitions { get; private set; } = [];

    /// <summary>The running nodes, including isolated and paused ones.</summary>
    public IReadOnlyDictionary<int, SimNode> Up => _up;

    /// <summary>Whether every node is active, and none has failed.</summary>
    public bool AreAllUp => _up.Count == Nodes.Count && _up.Values.All(node => node.HasEntered && !Supervisor.HasFailed(node));

    /// <summary>Runs the simulation to its end. Throws the first failure.</summary>
    public void Run()
    {
        _scheduler.Post(() => _ = LiveAsync());
        Loop.Run(() => _isOver);
    }

    /// <inheritdoc/>
    public void Dispose() => Loop.Dispose();

    public void Note(string what) => Trace?.Note("world", what);

    /// <summary>Returns a random node that runs and serves clients, or null if there is none.</summary>
    public SimNode? Any()
    {
        SimNode[] serving = [.. _up.Values.Where(node => node.Membership.IsIn)];
        return serving.Length == 0 ? null : serving[Loop.Random.Below(serving.Length)];
    }

    /// <summary>Returns the node that a fault targets now, or 0 if there is none.</summary>
    public int Resolve(Aim aim) => aim.Kind switch
    {
        AimKind.GroupLeader => _up.Values.FirstOrDefault(node => node.LeadsGroup)?.Number ?? 0,
        AimKind.Node => aim.Number,
        _ => Oracle.Metadata.Newest.FindTopic(Plan.Topics[aim.Number].Name) is { } topic ? Resolve(aim.Kind, topic.Partitions[0].Last) : 0,
    };

    private static int Resolve(AimKind kind, SegmentMetadata open)
    {
        IEnumerable<NodeId> followers = open.Replicas.Nodes.Where(node => node != open.Leader.Node);
        return (int)(kind switch
        {
            AimKind.FirstFollower => followers.FirstOrDefault(),
            AimKind.LastFollower => followers.LastOrDefault(),
            _ => open.Leader.Node,
        }).Value;
    }

    /// <summary>
    /// Starts a stopped node, and completes when it runs. Retries after a disk fault, with an empty disk if the store is corrupt.
    /// </summary>
    public async Task StartAsync(int number)
    {
        Machine machine = MachineOf(number);
        while (!machine.IsStarting && !_up.ContainsKey(number) && !_isOver)
        {
            machine.IsStarting = true;
            try
            {
                await BeginLifeAsync(number, machine);
                return;
            }
            catch (StorageException refusal) when (machine.HasTrouble)
            {
                Note($"node {number} failed to start: {refusal.Message}");
                machine.Disk = machine.Disk.Kill();
                if (refusal is StoreCorruptException && machine.IsDamaged)
                {
                    machine.ReplaceDisk();
                }
            }
            catch (Exception defect)
            {
                Loop.Fail(defect);
                return;
            }
            finally
            {
                machine.IsStarting = false;
            }

            await Task.Delay(StartPause, Clock);
        }
    }

    private async Task BeginLifeAsync(int number, Machine machine)
    {
        machine.Life = Mistake.RestartsInOldLife && machine.Life > 0 ? machine.Life : machine.Life + 1;
        StoreIdentity identity = new(
            new Guid(Plan.Seed, (short)number, (short)(1 + machine.DisksLost), 1, 1, 1, 1, 1, 1, 1, 1),
            new ChecksumSeed((uint)(Plan.Seed * 31) + (uint)number));
        NodeIncarnation life = new(new NodeId(number), new Incarnation(machine.Life));
        await _replacement.AdmitAsync(machine, NodeEntrance.Registration(life, identity.Id) with { ReplacesStore = true });
        Network.Reset(number);
        SimScheduler scheduler = NewScheduler();
        NodeSetting setting = new(this, life, machine.Disk, Mistake)
        {
            Files = Mistake.Files(machine.Mount()),
            Identity = identity,
            StoreNumber = machine.StoreNumber ?? 0,
            JournalFileBytes = Plan.Disks.JournalFileBytes,
            BootId = $"boot-{number}-{machine.PowerCuts}",
            Asks = Members.Asks(number),
            IsOlderRelease = Plan.Level < FormatLevel.Baseline && !_isUpgraded,
        };
        Note($"node {number} starts incarnation {machine.Life}");
        _up.Add(
            number,
            await SimNode.StartAsync(
                setting,
                scheduler,
                Trace is null
                    ? Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance
                    : new TraceLoggers(Trace, $"node {number}")));
    }

    /// <summary>Ends an incarnation with a power failure or a kill.</summary>
    public void Crash(int number, int dice, bool isPowerCut)
    {
        if (!_up.Remove(number, out SimNode? node))
        {
            return;
        }

        Machine machine = _machines[number];
        node.End();
        Network.Unlisten(number);
        if (isPowerCut)
        {
            machine.PowerCuts++;
            machine.Disk = dice % 3 == 0 ? node.Disk.CrashLosingUnflushed() : node.Disk.Crash(new Random(dice));
        }
        else
        {
            machine.Disk = node.Disk.Kill();
            Network.Reset(number);
        }

        Note($"node {number} {(isPowerCut ? "loses power" : "is killed")}");
    }

    /// <summary>Causes a power failure at the flush that follows this many others, before that flush makes anything durable.</summary>
    public void CrashAtFlush(int number, int flushes, int dice) =>
        _machines[number].BeforeFlush(flushes, () => Crash(number, dice, isPowerCut: true));

    /// <summary>Ends all faults, and starts every stopped node.</summary>
    public async Task HealAsync()
    {
        Note("all faults end");
        Network.Heal();
        Bucket?.StopFaults();
        foreach (int number in Nodes.Union(_up.Keys).ToArray())
        {
            _machines[number].BeforeFlush(-1, null);
            _machines[number].Heal();
            _machines[number].DiskDelay = TimeSpan.Zero;
            if (_up.TryGetValue(number, out SimNode? node))
            {
                node.IsPaused = false;
            }
            else if (Plan.Disks.AreDisksStruck)
            {
                _ = StartAsync(number); // Its admission may need other nodes, which must start first.
            }
            else
            {
                await StartAsync(number);
            }
        }
    }

    /// <summary>Waits until the condition holds. Fails the run when the timeout expires.</summary>
    public async Task UntilAsync(Func<bool> condition, string what, TimeSpan patience)
    {
        long began = Clock.GetTimestamp();
        while (!condition())
        {
            if (Clock.GetElapsedTime(began) > patience)
            {
                throw new ClusterViolationException("Progress", $"waited over {patience.TotalSeconds:F0} s for {what}. {Describe()}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), Clock);
        }
    }

    /// <summary>Describes each partition's last segment, for a failure message.</summary>
    public string Describe() => string.Join(' ', Oracle.Metadata.Newest.Partitions().Select(item =>
        $"{item.Id}: {item.Partition.Segments.Count} segments, last {item.Partition.Last.Number} {item.Partition.Last.Status} from "
            + $"{item.Partition.Last.Base}, leader {item.Partition.Last.Leader};"));

    private async Task LiveAsync()
    {
        try
        {
            await LiveThroughAsync();
            _isOver = true;
        }
        catch (Exception violation)
        {
            Loop.Fail(violation);
        }
    }

    /// <summary>Fails the run if a background task fails.</summary>
    public async Task WatchAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (Exception violation)
        {
            Loop.Fail(violation);
        }
    }

    /// <summary>Changes a topic's configuration through any node, and retries until the change is committed.</summary>
    public async Task ConfigureAsync(TopicName name, Func<TopicConfiguration, TopicConfiguration> change, TimeSpan timeout)
    {
        while (Oracle.Metadata.Newest.FindTopic(name) is { } topic && change(topic.Configuration) != topic.Configuration)
        {
            ConfigureTopic command = new(topic.Id, topic.ConfigurationVersion, change(topic.Configuration));
            if (Any() is { } node)
            {
                await node.AskAsync(asked => asked.Proposer.ProposeAsync(command, CancellationToken.None), Clock, timeout);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(150), Clock);
        }
    }

    private async Task LiveThroughAsync()
    {
        foreach (int number in Nodes)
        {
            await StartAsync(number);
        }

        if (Plan.Level < FormatLevel.Baseline)
        {
            await UntilAsync(() => _up.Values.All(static node => node.HasEntered), "the older cluster to start", TimeSpan.FromSeconds(30));
            _isUpgraded = true;
            await new UpgradePrelude(this).RunAsync();
        }

        await UntilAsync(
            () => Plan.Topics.All(topic => _up.Values.All(node => node.HasEntered && node.View.State.FindTopic(topic.Name) is not null)),
            "the cluster to start",
            TimeSpan.FromSeconds(30));
        Partitions =
        [
            .. Plan.Topics.Where(topic => ClusterPlan.PlainTopics.Contains(topic.Name.Value) && !topic.Configuration.Extra.IsCompacted)
            .Select(topic => Oracle.Metadata.Newest.FindTopic(topic.Name)!.PartitionId(0)),
        ];
        _ = WatchAsync(ObserveAsync());
        await new ClusterScenario(this, new FaultPerformer(this, new DiskFaults(this, _machines, _casualties), _scheduler)).RunAsync();
    }

    /// <summary>Checks the step invariants while clients and faults are active.</summary>
    private async Task ObserveAsync()
    {
        while (!_isOver)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(37), Clock);
            Oracle.LookAtMoves(_up);
            foreach (SimNode node in _up.Values.Where(node => !Members.HasLeft(node)).ToArray())
            {
                _supervisor.Look(node);
                foreach (PartitionId partition in Partitions)
                {
                    Oracle.LookAt(node, partition);
                }
            }
        }
    }

    public Machine MachineOf(int number)
    {
        if (!_machines.TryGetValue(number, out Machine? machine))
        {
            _machines.Add(number, machine = new Machine(number, Plan.Disks.AreDisksStruck));
        }

        return machine;
    }

    private SimScheduler NewScheduler() => new(Loop, _schedulers++);
}
