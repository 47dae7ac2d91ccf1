using Microsoft.Extensions.Logging;
using Walrus.Cluster;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// What carries entries on a node, put together as in the real one; a deliberate mistake may stand between any two parts.
/// </summary>
#pragma warning disable CA1001 // A life ends in the middle, as by a kill: nobody is left who could dispose anything.
internal sealed class NodeData
#pragma warning restore CA1001
{
    private readonly NodeSetting _setting;
    private readonly SegmentPeers _peers;
    private readonly ProducerHost _producers;
    private readonly CursorHost _cursorHost;
    private readonly FailoverController _failover;
    private readonly GapFiller _gaps;
    private readonly ReplicaRepair _repair;
    private readonly ClusterRetention _retention;
    private readonly RolloverMonitor _rollover;
    private readonly PeerRpcClient _calls = new();
    private readonly Scrubber? _scrubber;
    private readonly LogCompactor? _compactor;
    private readonly ClusterClock _clock;
    private readonly TierController? _tiering;

    public NodeData(SimNode node, NodeSetting setting, Func<bool> leads)
    {
        _setting = setting;
        Mistake mistake = setting.Mistake;
        (SimClock time, ILoggerFactory logs) = (node.Clock, node.Logs);
        IClusterView view = node.View;
        Segments = new SegmentHost(node.Engine, node.Life, HostOptionsOf(node, setting));
        _producers = new ProducerHost(node.Engine, Segments, mistake.ProducerView(view), node.Proposer, _calls, time, logs);
        IPartitionAppender appender = mistake.Appender(Segments, setting);
        Router = setting.World.Plan.HasPipelining
            ? new PartitionRouter(
                view,
                new BusyNowAndThen(appender, new Random(setting.Draw())),
                new FullNowAndThen(time).WaitForRoomAsync,
                mistake.Calls(_calls),
                time,
                logs)
            : new PartitionRouter(view, appender, node.Engine.WaitForRoomAsync, mistake.Calls(_calls), time, logs);
        _peers = new SegmentPeers(view, mistake.SealedReplicas(Segments, setting), time, logs);
        ISegmentPeers others = mistake.Peers(_peers, setting);
        _clock = new ClusterClock(view, _calls, () => node.Engine.DoubtsClock, time);
        (TierOptions Options, TierLog Log)? tier = TierOf(node, setting);
        PartitionReader reader = new(view, _peers, mistake.ReadReplicas(Segments, setting), _peers.Log, time)
        {
            Remote = Remote = tier is var (store, log) ? new RemoteSegmentReader(view, store, log, time) : null,
            Lease = mistake.ReadsWithoutLease ? null : MetadataLease.Over(view, node.CatchUpAsync, time),
        };
        CommittedReader committed = new(reader, view, time);
        Reader = mistake.Reader(committed, setting);
        _failover = new FailoverController(view, node.Proposer, others, leads, time, logs);
        ISealedReplicas copies = mistake.SealedCopies(Segments);
        _gaps = new GapFiller(view, Segments, copies, _peers.Fill, time, logs);
        _repair = new ReplicaRepair(view, node.Proposer, others, leads, time, logs);
        _retention =
            new ClusterRetention(
                view, node.Proposer, others, leads, time, logs) { Interval = setting.World.Plan.Disks.RetentionInterval, Clock = _clock };
        _scrubber = setting.World.Plan.Disks.AreDisksStruck
            ? new Scrubber(new(node.Life.Node), copies, DiskPlan.Scrubbing, time, new Random(setting.Draw()), logs)
            : null;
        _cursorHost = new CursorHost(
            view,
            mistake.CursorAppender(Segments, setting),
            mistake.CursorReader(new SpoilingReader(Reader), setting),
            node.Proposer,
            time,
            logs,
            new CommittedEnds(view, _peers, time));
        Cursors = new SharedCursors(view, _cursorHost, mistake.CursorCalls(_calls), time, logs);
        Groups = new ConsumerGroups(view, _cursorHost, _calls, time, logs);
        _rollover = new RolloverMonitor(
            view, node.Proposer, Segments, setting.World.Plan.MonitorInterval, time, logs.CreateLogger<RolloverMonitor>())
        {
            Contents = new SegmentContents(view, others, time),
            EntriesMaxHere = setting.World.Plan.SegmentEntries,
        };
        _compactor = setting.World.Plan.Compaction?.OptionsFor(node) is { } options
            ? new LogCompactor(
                new(view, node.Proposer, committed, Segments, others, options, time) { Clock = _clock }, Segments, _rollover, logs)
            : null;
        _tiering = tier is { } parts
            ? new TierController(
                new(view, node.Proposer, reader, _clock, node.CatchUpAsync, parts.Options, parts.Log, time), Segments, _rollover, leads)
            : null;
        _tiering?.Manifests.Describe = static () => Task.FromResult<(byte[]?, string?)>(([], null));
        Kafka = setting.World.Plan.Kafka == KafkaScenario.None ? null : new NodeKafka(node, this, _peers, _calls, mistake as KafkaMistake);
    }

    /// <summary>Null in a world without Kafka clients.</summary>
    public NodeKafka? Kafka { get; }

    public SegmentHost Segments { get; }

    public RemoteSegmentReader? Remote { get; }

    public PartitionRouter Router { get; }

    public IPartitionReader Reader { get; }

    public SharedCursors Cursors { get; }

    public ConsumerGroups Groups { get; }

    public void RegisterWith(PeerServices services)
    {
        Segments.RegisterWith(services);
        Router.RegisterWith(services);
        _producers.RegisterWith(services);
        _peers.RegisterWith(services);
        _failover.RegisterWith(services);
        _clock.RegisterWith(services);
        Cursors.RegisterWith(services);
        Groups.RegisterWith(services);
        Kafka?.KafkaRelay.RegisterWith(services);
        Kafka?.KafkaGroups.RegisterWith(services);
        Kafka?.Transactions.RegisterWith(services);
    }

    public async Task StartAsync(PeerNetwork network)
    {
        _producers.Load();
        _calls.Join(network);
        await Segments.StartAsync(network, CancellationToken.None);
        _peers.Join(network);
    }

    public void Reconcile(ClusterMetadata state)
    {
        ClusterMetadata believed = _setting.Mistake.Believed(state, _setting);
        Segments.Reconcile(believed);
        _cursorHost.Reconcile(believed);
        Kafka?.KafkaGroups.Reconcile(believed);
        Kafka?.Transactions.Coordinators.Reconcile(believed);
        _producers.Reconcile(believed);
        _failover.Trigger();
        _rollover.Reconcile(believed);
    }

    public Task HandOverAsync(PartitionId partition) => _rollover.HandOverAsync(CancellationToken.None, partition);

    public void Trigger()
    {
        _failover.Trigger();
        _rollover.Trigger();
    }

    /// <summary>The loops that keep segments whole.</summary>
    public IEnumerable<Task> Run(CancellationToken stop) =>
    [
        BackgroundWork.Start(() => _failover.RunAsync(stop), CancellationToken.None),
        BackgroundWork.Start(() => _gaps.RunAsync(stop), CancellationToken.None),
        BackgroundWork.Start(() => _repair.RunAsync(stop), CancellationToken.None),
        BackgroundWork.Start(() => _retention.RunAsync(stop), CancellationToken.None),
        BackgroundWork.Start(() => _rollover.RunAsync(stop), CancellationToken.None),
        .. _compactor is null ? Array.Empty<Task>() : [BackgroundWork.Start(() => _compactor.RunAsync(stop), CancellationToken.None)],
        .. _scrubber is null ? Array.Empty<Task>() : [BackgroundWork.Start(() => _scrubber.RunAsync(stop), CancellationToken.None)],
        .. _tiering is null ? Array.Empty<Task>() : [BackgroundWork.Start(() => _tiering.RunAsync(stop), CancellationToken.None)],
    ];

    private static SegmentHostOptions HostOptionsOf(SimNode node, NodeSetting setting) => new()
    {
        Fsync = FsyncSchedule.SyncEach,
        BootId = setting.BootId,
        ReplacesStore = setting.StoreNumber > 0 && !setting.Mistake.VouchesForNewStore,
        HasSuccessor = partition => RolloverPolicy.HasSuccessor(node.View, partition),
        Time = node.Clock,
        Logging = node.Logs,
    };

    private static (TierOptions, TierLog)? TierOf(SimNode node, NodeSetting setting) =>
        setting.World is { Plan.Tier: { } plan, Bucket: { } bucket }
        ? (plan.OptionsFor(bucket, setting.Mistake, bucket.Random),
            new TierLog(node.Logs.CreateLogger<TierController>(), new(node.Life.Node)))
        : null;
}
