using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Links;
using Walrus.Broker.Node.Membership;
using Walrus.Broker.Node.Metadata;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;
using Walrus.Storage;
using Walrus.Testing.Disks;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// One incarnation of a node. It has all production components except the sockets and the console, connected as in production.
/// </summary>
#pragma warning disable CA1001 // An incarnation ends like a killed process, so nothing is disposed.
internal sealed class SimNode
#pragma warning restore CA1001
{
    private readonly NodeSetting _setting;
    private readonly SimScheduler _scheduler;
    private readonly DataPlane _data;
    private readonly SimLinks _links;
    private readonly RaftClient _raft;
    private readonly MetadataFeed _feed = new();
    private readonly HealthMonitor _health;
    private readonly CancellationTokenSource _stop = new();
    private RaftHost? _group;
    private PeerNetwork? _network;

    private SimNode(NodeSetting setting, SimScheduler scheduler, ILoggerFactory logs)
    {
        _setting = setting;
        _scheduler = scheduler;
        Logs = logs;
        Clock = new SimClock(setting.World.Loop, scheduler);
        Engine = Open(setting, scheduler, Clock, logs);
        _links = new SimLinks(setting.World.Network, Number, scheduler, Clock, logs);
        Membership = setting.World.Plan.HasMemberChanges
            ? new ChangingMembership(this, setting, _links)
            : new FixedMembership(this, setting);
        _setting = setting = setting with { Life = Membership.Life };
        _health = new HealthMonitor(Life, () => _feed.State, Engine, ClusterTimeouts.Default, Clock, logs);
        View = new ClusterView(Life, _feed, _health)
        {
            MajorityCheck = () => _group is null || GroupMembers.DescribeIsolation(_group.Status.Members, View!.IsLive) is null,
        };
        _raft = new RaftClient(ClusterChannels.Proposals, new MetadataResultCodec(), Clock);
        Proposer = setting.Mistake.Proposer(new RaftProposer(_raft, _feed), setting);
        Upgrade = new BaselineUpgrade(_feed, Proposer, CatchUpAsync, logs.CreateLogger<BaselineUpgrade>())
        {
            NewSeed = () => new Guid(setting.World.Plan.Seed, (short)Number, 0, new byte[8]),
        };
        PeerAddress own = SimNetwork.Address(Number);
        _data = new DataPlane(
            new NodeDependencies(Engine, "/data", _links, new Advertisement(own, own.Host, 9091), OptionsOf(setting.World), Clock, logs),
            new MetadataAccess(View, Proposer, CatchUpAsync, () => LeadsGroup),
            replacesStore: setting.StoreNumber > 0 && !setting.Mistake.VouchesForNewStore,
            new SimHooks(setting, Clock));
        Reader = setting.Mistake.Reader(_data.Committed, setting);
        Kafka = new NodeKafka(this, setting.Mistake as KafkaMistake);
    }

    public NodeIncarnation Life => _setting.Life;

    public int Number => (int)Life.Node.Value;

    public NodeMembership Membership { get; }

    public SimFileSystem Disk => _setting.Disk;

    public ILoggerFactory Logs { get; }

    public SimClock Clock { get; }

    public LogEngine Engine { get; }

    public ClusterView View { get; }

    public IMetadataProposer Proposer { get; }

    public BaselineUpgrade Upgrade { get; }

    /// <inheritdoc cref="MetadataFeed.Replayed"/>
    public ClusterMetadata Replayed => _feed.Replayed;

    public DataPlane Data => _data;

    /// <summary>The reader of native clients.</summary>
    public IPartitionReader Reader { get; }

    public NodeKafka Kafka { get; }

    /// <summary>Whether the node considers itself the leader of the metadata group.</summary>
    public bool LeadsGroup => _group is { Status.IsLeader: true };

    /// <summary>The members of the metadata group as this node knows them.</summary>
    public MemberSet? Members => _group?.Status.Members;

    /// <summary>Whether the node has registered and is active.</summary>
    public bool HasEntered { get; private set; }

    /// <summary>The exception that stopped the node, or null.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Completes when this incarnation ends.</summary>
    public TaskCompletionSource Gone { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A paused node runs no task.</summary>
    public bool IsPaused
    {
        get => _scheduler.IsPaused;
        set => _scheduler.IsPaused = value;
    }

    public bool IsDead => _scheduler.IsEnded;

    /// <summary>Starts an incarnation. Returns before the node has registered.</summary>
    public static async Task<SimNode> StartAsync(NodeSetting setting, SimScheduler scheduler, ILoggerFactory logs)
    {
        SimNode node = await Task.Factory.StartNew(
            () => new SimNode(setting, scheduler, logs), CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler);
        _ = scheduler.Run(node.LiveAsync);
        return node;
    }

    /// <summary>
    /// Runs a client's request on the node. Returns null if the node dies before it responds, or if <paramref name="patience"/> expires.
    /// </summary>
    public async Task<T?> AskAsync<T>(Func<SimNode, ValueTask<T>> question, SimClock clock, TimeSpan patience)
        where T : struct
    {
        TaskCompletionSource<T?> answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = _scheduler.Run(async () =>
        {
            try
            {
                _ = answered.TrySetResult(await question(this));
            }
            catch (Exception ended) when (ended is OperationCanceledException or StorageException or ObjectDisposedException)
            {
                _ = answered.TrySetResult(null);
            }
            catch (Exception defect)
            {
                Fail(defect);
            }
        });
        using CancellationTokenSource over = new();
        Task late = Task.Delay(patience, clock, over.Token);
        _ = await Task.WhenAny(answered.Task, Gone.Task, late);
        await over.CancelAsync();
        return answered.Task.IsCompletedSuccessfully && !Gone.Task.IsCompleted ? answered.Task.Result : null;
    }

    /// <summary>Applies all committed metadata. False without a metadata leader.</summary>
    public async ValueTask<bool> CatchUpAsync(CancellationToken cancellationToken) =>
        (await _raft.ReadIndexAsync(cancellationToken)).End == RaftOutcome.Done;

    /// <summary>Ends the incarnation immediately, like a kill.</summary>
    public void End()
    {
        _scheduler.End();
        _ = Gone.TrySetResult();
    }

    private static NodeOptions OptionsOf(ClusterWorld world) => new()
    {
        Fsync = world.Plan.Fsync,
        MonitorInterval = world.Plan.MonitorInterval,
        SegmentEntriesMax = world.Plan.SegmentEntries,
        IsSegmentEntriesSet = true,
        StateMemoryBytes = 384 << 20, // The default would depend on the machine.
        FirstRebalanceDelay = TimeSpan.FromMilliseconds(100),
        Scrub = world.Plan.Disks.AreDisksStruck ? DiskPlan.Scrubbing : ScrubOptions.Default,
        Tier = world.Plan.Tier?.OptionsFor(world.Bucket!, world.Mistake, world.Loop.Random),
    };

    private static LogEngine Open(NodeSetting setting, SimScheduler scheduler, SimClock clock, ILoggerFactory logs)
    {
        LogOptions options = new()
        {
            Directory = "/data",
            Fsync = setting.Mistake.EngineSchedule ?? setting.World.Plan.Fsync,
            JournalFileBytes = setting.JournalFileBytes,
            JournalFilesMax = 4,
            BackgroundBytesPerSecond = long.MaxValue / 4,
            Time = clock,
            Logging = logs,
        };
        Machine machine = setting.World.MachineOf((int)setting.Life.Node.Value);
        SimWorkers workers = new(setting.World.Loop, scheduler, () => machine.DiskDelay)
        {
            LendsCallers = setting.World.Plan is { Features: not null } plan && plan.Seed % 2 != 0,
        };
        return new EngineOpener(options, setting.Files, () => setting.Identity, workers: workers).Open();
    }

    private async Task LiveAsync()
    {
        try
        {
            await EnterAsync();
        }
        catch (Exception defect)
        {
            Fail(defect);
        }
    }

    private async Task EnterAsync()
    {
        await Membership.AdmitAsync();
        PeerTransport transport = new();
        _network = OpenNetwork(transport);
        IStateMachine machine =
            _setting.Mistake.Machine(new MetadataReplica(new MetadataMachine(new Witness(_feed, _setting.World.Oracle.Metadata, Number))));
        _group = await RaftHost.StartAsync(GroupOptions(), Engine, machine, transport, CancellationToken.None);
        transport.Join(_network, _group);
        _raft.Join(_network, _group);
        _health.Join(_network);
        Membership.Join(_network, _group);
        await _data.StartAsync(_network, CancellationToken.None);
        _links.Start();
        Reconciler reconciler = new(
            View,
            [Membership.Reconcile, state => _data.Reconcile(_setting.Mistake.Believed(state, _setting))],
            Clock,
            Logs.CreateLogger<Reconciler>());
        TaskSupervisor loops = new(Logs.CreateLogger<TaskSupervisor>());
        _data.RunIn(loops, _health, _group);
        _ = WatchLoopsAsync(loops);
        Watch(reconciler.RunAsync(_stop.Token));
        foreach (Task loop in Membership.Run(_stop.Token))
        {
            Watch(loop);
        }

        _ = WatchGroupAsync();
        await Membership.EnterAsync();
        HasEntered = true;
    }

    private PeerNetwork OpenNetwork(PeerTransport transport)
    {
        PeerServices services = new();
        transport.RegisterWith(services);
        _raft.RegisterWith(services);
        _data.RegisterWith(services);
        _health.RegisterWith(services);
        Membership.RegisterWith(services);
        return _links.Open(
            new PeerIdentity(NodeEntrance.Home, Life.Node, Life.Incarnation, SimNetwork.Address(Number)),
            services,
            new Random(_setting.Draw()));
    }

    private RaftHostOptions GroupOptions() => new()
    {
        Raft = new RaftOptions { Id = Membership.Member, HeartbeatTicks = ClusterNode.NodeHeartbeatTicks },
        ElectionSlowdown = _health.GetElectionSlowdown,
        Start = Membership.RaftStart,
        InitialMembers = Membership.Founders,
        Jitter = new Random(_setting.Draw()).Next,
        Snapshots = new SnapshotPolicy { Entries = 40, RetainedEntries = 8 },
        Time = Clock,
        Logging = Logs,
    };

    private async Task WatchGroupAsync()
    {
        if (await _group!.Stopped is { } cause)
        {
            Fail(cause);
        }
    }

    private async Task WatchLoopsAsync(TaskSupervisor loops) => Fail(await loops.Failed);

    private void Watch(Task loop) => _ = WatchAsync(loop);

    private async Task WatchAsync(Task loop)
    {
        try
        {
            await loop;
            Fail(new InvalidOperationException("A background loop of the node has ended."));
        }
        catch (Exception defect)
        {
            Fail(defect);
        }
    }

    private void Fail(Exception cause) => Failure ??= cause;
}
