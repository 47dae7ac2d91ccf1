using System.Collections.Immutable;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Replication;
using Walrus.Cluster.Replication.Producers;
using Walrus.Cluster.Schedules;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Wires together the components that store, replicate, route and read records, and the coordinators.</summary>
internal sealed class DataPlane : IDataPlane, IAsyncDisposable
{
    private readonly IClusterView _view;
    private readonly TimeProvider _time;
    private readonly CursorHost _cursorHost;
    private readonly SegmentPeers _peers;
    private readonly SegmentMaintenance _maintenance;
    private readonly ProducerHost _producers;
    private readonly AbandonedTransactions _abandoned;
    private readonly LogCompactor _compactor;
    private readonly PeerRpcClient _calls = new();
    private readonly DataPlaneHooks _hooks;
    private ClusterMetadata? _seen;

    /// <summary>
    /// Creates the components without starting them. <paramref name="replacesStore"/> is true if this store replaces a lost one.
    /// </summary>
    public DataPlane(NodeDependencies context, MetadataAccess metadata, bool replacesStore, DataPlaneHooks hooks)
    {
        (IClusterView view, IMetadataProposer proposer, TimeProvider time) = (metadata.View, metadata.Proposer, context.Time);
        (_view, _time, _hooks) = (view, time, hooks);
        Budgets = new(context.Options.StateMemoryBytes ?? StateBudgets.DefaultBytes, context.Logging.CreateLogger<StateBudgets>());
        Segments = new SegmentHost(context.Engine, view.Own, new SegmentHostOptions
        {
            Fsync = context.Options.Fsync,
            BootId = hooks.ReadBootId(),
            ReplacesStore = replacesStore,
            HasSuccessor = partition => RolloverPolicy.HasSuccessor(view, partition),
            CheckpointGrowthMin = hooks.CheckpointGrowthMin,
            StoreDirectory = context.Directory,
            Time = time,
            Logging = context.Logging,
        });
        _producers = new ProducerHost(context.Engine, Segments, hooks.ForProducers(view), proposer, _calls, time, context.Logging)
        {
            Budget = new ProducerBudget(Budgets.Producers) { TransactionTimeoutMax = context.Options.TransactionTimeoutMax },
        };
        Router = new PartitionRouter(
            view,
            hooks.ForRouter(Segments),
            hooks.ForRouter(context.Engine.WaitForRoomAsync),
            hooks.ForRouter(_calls),
            time,
            context.Logging);
        _peers = CreatePeers(context, view, hooks.ForPeers(Segments));
        _peers.ReportLagging(() => Segments.FindLagging(view));
        Clock = new ClusterClock(view, _calls, () => context.Engine.DoubtsClock, time);
        ScheduleClock = new ScheduleClock(Clock.EstimateAsync, time);
        Tier = context.Options.Tier is { } tier ? new TieredStorage(tier, view, context) : null;
        Reader = new PartitionReader(view, _peers, hooks.ForReader(Segments), _peers.Log, time)
        {
            Lease = hooks.ForReader(MetadataLease.Over(view, metadata.CatchUp, time)),
            Remote = Tier?.Reader,
        };
        Committed = new CommittedReader(Reader, view, time);
        Ends = new CommittedEnds(view, _peers, time);

        ISegmentPeers peers = hooks.ForMaintenance(_peers);
        Contents = new SegmentContents(view, peers, time);
        _maintenance = new SegmentMaintenance(context, metadata, (Segments, _peers), peers, Clock, hooks);
        Rollover = CreateRollover(context, proposer, hooks.ForRollover(Segments));
        Balancer = CreateBalancer(context, metadata, peers, hooks);
        CompactionPause = new CompactionPause(view, _calls, time);
        _compactor = CreateCompactor(context, proposer, peers, hooks);
        Tiering = Tier is null ? null : CreateTiering(context, metadata, proposer, Tier);

        _cursorHost = new CursorHost(view, hooks.ForCursors(Segments), hooks.ForCursors(Committed), proposer, time, context.Logging, Ends)
        {
            Budget = Budgets.NativeGroups,
            Deliveries = { Total = Budgets.NativeDeliveries },
        };
        Cursors = new SharedCursors(view, _cursorHost, hooks.ForCursors(_calls), time, context.Logging);
        Groups = new QueueRouter(view, _cursorHost, hooks.ForQueues(_calls), time, context.Logging);
        KafkaRelay = new CoordinatorRelay(_calls);
        CoordinatorDependencies coordinators = new(view, Segments, Reader, proposer, time, context.Logging.CreateLogger<GroupHost>());
        LeadershipCheck isLed = hooks.ForCoordinators(Ends.IsLedAsync);
        GroupHostOptions groups = new(context.Options.FirstRebalanceDelay, context.Options.ConsumerHeartbeatInterval, Guid.NewGuid);
        KafkaGroups = new GroupHost(coordinators, hooks.ForGroups(_calls), isLed, groups);
        ILogger log = context.Logging.CreateLogger<TransactionHost>();
        Transactions = new TransactionService(coordinators with { Log = log }, _calls, isLed, Router, KafkaGroups, hooks.ForTransactions);
        (KafkaGroups.Budget, Transactions.Coordinators.Budget) = (Budgets.KafkaGroups, Budgets.Transactions);
        Transactions.Coordinators.TimeoutMax = context.Options.TransactionTimeoutMax;
        _abandoned = new AbandonedTransactions(view, Segments, KafkaGroups, Transactions, time, log);
        (ScheduleMemory, Schedules) = (new(Budgets.Schedules), new(view, Schedulers, _calls, time));
        StateTotal = LimitTotalState(context.Options.StateMemoryBytes);
    }

    public StateBudgets Budgets { get; }

    public StateTotal StateTotal { get; }

    /// <summary>Each budget with a function that estimates its use.</summary>
    public (StateBudget Budget, Func<long> Measure)[] BudgetUsage =>
    [
        (Budgets.Topics, () => TopicMemory.Of(_view.State)),
        (Budgets.KafkaGroups, () => KafkaGroups.Bytes),
        (Budgets.Transactions, () => Transactions.Coordinators.Bytes),
        (Budgets.Producers, () => _producers.Budget.Bytes),
        (Budgets.NativeGroups, () => _cursorHost.Bytes),
        (Budgets.NativeDeliveries, () => _cursorHost.Deliveries.Bytes),
        (Budgets.Schedules, () => ScheduleMemory.Bytes),
        (Budgets.FetchSessions.Total, () => Budgets.FetchSessions.Bytes),
        (Budgets.Users, () => _view.State.Access.Users.Count * StateBudgets.AccessEntryBytes),
        (Budgets.Grants, () => _view.State.Access.Grants.Count * StateBudgets.AccessEntryBytes),
    ];

    /// <summary>The local segment replicas.</summary>
    public SegmentHost Segments { get; }

    public KafkaPartitions KafkaPartitions => Segments.KafkaPartitions;

    /// <summary>Routes appends to the partition leader.</summary>
    public PartitionRouter Router { get; }

    /// <summary>Reads from a local or remote replica.</summary>
    public PartitionReader Reader { get; }

    /// <summary>Null if this node has no object store.</summary>
    public TieredStorage? Tier { get; }

    /// <summary>Null if this node has no object store.</summary>
    public TierController? Tiering { get; }

    public RolloverMonitor Rollover { get; }

    public DiskBalancer Balancer { get; }

    public ClusterClock Clock { get; }

    public CompactionPause CompactionPause { get; }

    public ClusterRetention Retention => _maintenance.Retention;

    /// <summary>Reads without markers, aborted records and open transactions.</summary>
    public CommittedReader Committed { get; }

    /// <summary>Queries the high watermarks of partitions.</summary>
    public CommittedEnds Ends { get; }

    /// <summary>Queries a segment's replicas for its size, record count and arrival times, just before the segment is sealed.</summary>
    public SegmentContents Contents { get; }

    /// <summary>Routes requests for a topic's shared cursor (the read position of GET) to the node that coordinates it.</summary>
    public SharedCursors Cursors { get; }

    /// <summary>Queries a node's missing replicas and repair progress. Returns null on timeout.</summary>
    public ValueTask<ReplicaRepairReport?> ReportAsync(NodeId node, CancellationToken cancellationToken) =>
        _peers.ReportAsync(node, cancellationToken);

    /// <summary>Makes this node's reports wait for its catch-up, which the caller must run. Call before the network starts.</summary>
    public StartupCatchUp TrackCatchUp()
    {
        StartupCatchUp catchUp = Segments.CreateCatchUp(_view, _peers);
        _peers.ReportBehind(catchUp.FindBehind);
        return catchUp;
    }

    /// <summary>Routes native consumer group requests to their coordinator.</summary>
    public QueueRouter Groups { get; }

    public DeadLetterCounts DeadLetters { get; } = new();

    public QueueLosses QueueLosses => _cursorHost.Losses;

    public ScheduleHost Schedulers { get; } = new();

    public ScheduleQueries Schedules { get; }

    public ScheduleMemory ScheduleMemory { get; }

    public ScheduleClock ScheduleClock { get; }

    /// <summary>The native consumer groups that this node coordinates.</summary>
    public IEnumerable<QueueProgressSummary> OwnedGroups => _cursorHost.Groups;

    /// <summary><see cref="OwnedGroups"/>, and this node's share groups that have no progress because they have had no delivery.</summary>
    public IEnumerable<QueueProgressSummary> CoordinatedGroups =>
        OwnedGroups.Concat(ShareGroupsLedBy(_view.Own, _view.State)).DistinctBy(static group => (group.Topic, group.Name));

    /// <summary>The Kafka consumer groups that this node coordinates.</summary>
    public GroupHost KafkaGroups { get; }

    /// <summary>This node's transaction coordinators, and the requests between coordinators and participants.</summary>
    public TransactionService Transactions { get; }

    /// <summary>Forwards Kafka requests to remote coordinators.</summary>
    public CoordinatorRelay KafkaRelay { get; }

    /// <inheritdoc cref="CursorHost.ServeQueues"/>
    public void ServeQueues(Func<Task<bool>> catchUp, ILetterSink letters, Func<QueueKey, Task<ImmutableArray<Offset>?>> findStarts) =>
        _cursorHost.ServeQueues(catchUp, letters, findStarts);

    /// <inheritdoc cref="ScheduleHost.Serve"/>
    public void ServeSchedules(ScheduleContext context) => Schedulers.Serve(_hooks.ForSchedules(context));

    public void RegisterWith(PeerServices services)
    {
        Segments.RegisterWith(services);
        Router.RegisterWith(services);
        _producers.RegisterWith(services);
        _peers.RegisterWith(services);
        Clock.RegisterWith(services);
        CompactionPause.RegisterWith(services);
        _maintenance.RegisterWith(services);
        Cursors.RegisterWith(services);
        Groups.RegisterWith(services);
        Schedules.RegisterWith(services);
        KafkaRelay.RegisterWith(services);
        KafkaGroups.RegisterWith(services);
        Transactions.RegisterWith(services);
    }

    /// <summary>Starts the components. Must be called before <paramref name="network"/> starts.</summary>
    public async Task StartAsync(PeerNetwork network, CancellationToken cancellationToken)
    {
        _producers.Load();
        _calls.Join(network);
        await Segments.StartAsync(network, cancellationToken);
        _peers.Join(network);
    }

    /// <summary>Applies new metadata, to segments first because the coordinators depend on them. Not thread-safe.</summary>
    public void Reconcile(ClusterMetadata state)
    {
        Segments.Reconcile(state);
        _cursorHost.Reconcile(state);
        KafkaGroups.Reconcile(state);
        Transactions.Coordinators.Reconcile(state);
        _producers.Reconcile(state);
        Schedulers.Reconcile(state);
        if (!ReferenceEquals(_seen, state))
        {
            _seen = state;
            _maintenance.Trigger();
        }

        Rollover.Reconcile(state);
    }

    /// <summary>Starts the maintenance loops, and triggers them when the health of a node or the metadata leader changes.</summary>
    public void RunIn(TaskSupervisor loops, HealthMonitor health, RaftHost group)
    {
        MetadataLeaderTransfer transfer = new(group, _view, _time);
        health.Changed += (_, _) => transfer.Trigger();
        health.Changed += (_, _) => _maintenance.Trigger();
        health.Changed += (_, _) => Rollover.Trigger();
        group.RoleChanged += (_, _) => _maintenance.Trigger();
        _maintenance.RunIn(loops);
        loops.Run("replication", Segments.WatchInvariantsAsync);
        loops.Run("saving producer checkpoints", Segments.SaveProducersAsync);
        loops.Run("health reporting", health.RunAsync);
        loops.Run("disk-full reporting", health.FullDisks.RunAsync);
        loops.Run("transferring the metadata leadership", transfer.RunAsync);
        loops.Run("the rollover monitor", Rollover.RunAsync);
        loops.Run("disk balancing", Balancer.RunAsync);
        loops.Run("log compaction", _compactor.RunAsync);
        loops.Run("scheduled delivery", Schedulers.RunAsync);
        loops.Run("aborting abandoned transactions", _abandoned.RunAsync);
        loops.Run("removing idle state", new IdleStateCleaner(_view, Segments, _producers.Budget, Rollover, _time).RunAsync);
        if (Tiering is not null)
        {
            loops.Run("tiered storage", Tiering.RunAsync);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _compactor.Dispose();
        _maintenance.Dispose();
        Balancer.Dispose();
        Tier?.Dispose();
        _peers.StopWaiting();
        _peers.Dispose();
        await Groups.DisposeAsync();
        await Cursors.DisposeAsync();
        await _cursorHost.DisposeAsync();
        await Transactions.Coordinators.DisposeAsync();
        await KafkaGroups.DisposeAsync();
        await Router.DisposeAsync();
        await _producers.DisposeAsync();
        await Segments.DisposeAsync();
    }

    private static IEnumerable<QueueProgressSummary> ShareGroupsLedBy(NodeIncarnation own, ClusterMetadata state) =>
        from queue in state.Queues.Groups
        from topic in queue.Value.ShareTopics
        let name = new CursorName(queue.Key)
        let cursors = state.FindTopic(CursorTopic.Name)!.Partitions
        where cursors[CursorTopic.PartitionOf(new PartitionId(topic, PartitionNumber.First), name, cursors.Length).Value].Last.Leader == own
        select new QueueProgressSummary(topic, name, []);

    private RolloverMonitor CreateRollover(NodeDependencies context, IMetadataProposer proposer, ILedSegments led) =>
        new(_view, proposer, led, context.Options.MonitorInterval, _time, context.Logging.CreateLogger<RolloverMonitor>())
        {
            Contents = Contents,
            EntriesMaxHere = context.Options.IsSegmentEntriesSet ? context.Options.SegmentEntriesMax : null,
            SegmentsMax = Budgets.Segments,
            SnapshotOf = partition =>
                _cursorHost.SnapshotOf(partition) ?? KafkaGroups.SnapshotOf(partition) ?? Transactions.Coordinators.SnapshotOf(partition),
        };

    private TierController CreateTiering(NodeDependencies context, MetadataAccess metadata, IMetadataProposer proposer, TieredStorage tier)
    {
        TierDependencies dependencies = new(_view, proposer, Reader, Clock, metadata.CatchUp, tier.Options, tier.Log, _time)
        {
            IoBudget = context.Engine.IoBudget,
            LocalAge = segment => Segments.AgesOf(segment, bytesRetained: 0)?.Ages is [.., var last] ? last.Age : null,
        };
        return new TierController(dependencies, Segments, Rollover, metadata.IsLeader);
    }

    private LogCompactor CreateCompactor(NodeDependencies context, IMetadataProposer proposer, ISegmentPeers peers, DataPlaneHooks hooks)
    {
        CompactionOptions options = hooks.ForCompaction(new CompactionOptions
        {
            MaxKeys = KeyOffsetMap.CapacityFor(context.Options.CompactionMemoryBytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes),
            BytesPerSecond = context.Options.CompactionBytesPerSecond,
            NewSeed = static () => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))),
            SpareBytes = () => context.Engine.SpareBytes,
            DoubtsClock = () => context.Engine.DoubtsClock,
        });
        return new LogCompactor(
            new(_view, proposer, Committed, Segments, peers, options, _time)
            {
                Clock = Clock,
                Pause = CompactionPause,
                IoBudget = context.Engine.IoBudget,
            },
            Segments,
            Rollover,
            context.Logging);
    }

    private static SegmentPeers CreatePeers(NodeDependencies context, IClusterView view, ISegmentReplicas replicas) =>
        new(view, replicas, context.Options.RepairBytesPerSecond, context.Time, context.Logging)
        {
            Fill =
            {
                // An append and its framing must fit in half of a journal file.
                ChunkBytesMax = (int)Math.Min(PortableSegment.PieceBytesMax, context.Options.JournalFileBytes / 4),
                CompactionThrottle = new RepairThrottle(context.Options.CompactionBytesPerSecond, context.Time),
                IoBudget = context.Engine.IoBudget,
            },
        };

    private DiskBalancer CreateBalancer(NodeDependencies context, MetadataAccess metadata, ISegmentPeers peers, DataPlaneHooks hooks)
    {
        BalanceOptions options = hooks.ForBalancing(new BalanceOptions
        {
            BytesPerSecond = context.Options.BalanceBytesPerSecond,
            ReservedBytes = context.Engine.ReservedBytes,
            DiskOf = node => metadata.View.Health.DiskOf(node),
        });
        BalanceDependencies dependencies = new(metadata.View, metadata.IsLeader, ReportAsync, Segments, Rollover, options, context.Time);
        return new DiskBalancer(dependencies, metadata.Proposer, peers, context.Logging);
    }

    /// <summary>The total protects the heap, so a small <c>--state-memory-bytes</c> does not lower it.</summary>
    private StateTotal LimitTotalState(long? configured)
    {
        long limit = Math.Max(configured ?? 0, StateBudgets.DefaultBytes);
        StateTotal total = new(limit, () => BudgetUsage.Sum(static kind => kind.Measure()) + SchemaBytes(), _time);
        foreach ((StateBudget budget, _) in BudgetUsage)
        {
            budget.Node = total;
        }

        return total;

        long SchemaBytes() => sizeof(char) * _view.State.Schemas.ChargedBytes; // The registry counts UTF-8, and keeps UTF-16.
    }
}
