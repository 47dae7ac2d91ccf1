using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Coordinators;
using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Node.Transactions;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Wires together the components that store, replicate, route and read records, and the coordinators.</summary>
internal sealed class DataPlane : IDataPlane, IAsyncDisposable
{
    private readonly CursorHost _cursorHost;
    private readonly SegmentPeers _peers;
    private readonly SegmentMaintenance _maintenance;
    private readonly ProducerHost _producers;
    private readonly AbandonedTransactions _abandoned;
    private readonly PeerRpcClient _calls = new();
    private ClusterMetadata? _seen;

    /// <summary>
    /// Creates the components without starting them. <paramref name="replacesStore"/> is true if this store replaces a lost one.
    /// <paramref name="leads"/> reports whether this node is the metadata leader.
    /// </summary>
    public DataPlane(
        NodeDependencies parts, IClusterView view, IMetadataProposer proposer, bool replacesStore, Func<bool> leads, MetadataLease lease)
    {
        Segments = new SegmentHost(parts.Engine, view.Own, new SegmentHostOptions
        {
            Fsync = parts.Options.Fsync,
            BootId = BootId.Read(),
            ReplacesStore = replacesStore,
            HasSuccessor = partition => RolloverPolicy.HasSuccessor(view, partition),
            StoreDirectory = parts.Directory,
            Time = parts.Time,
            Logging = parts.Logging,
        });
        _producers = new ProducerHost(parts.Engine, Segments, view, proposer, _calls, parts.Time, parts.Logging);
        Router = new PartitionRouter(view, Segments, parts.Engine.WaitForRoomAsync, _calls, parts.Time, parts.Logging);
        _peers = new SegmentPeers(view, Segments, parts.Time, parts.Logging);
        Clock = new ClusterClock(view, _calls, () => parts.Engine.DoubtsClock, parts.Time);
        CompactionPause = new CompactionPause(view, _calls, parts.Time);
        Tier = parts.Options.Tier is { } tier ? new TieredStorage(tier, view, parts) : null;
        Reader = new PartitionReader(view, _peers, Segments, _peers.Log, parts.Time) { Lease = lease, Remote = Tier?.Reader };
        Committed = new CommittedReader(Reader, view, parts.Time);
        Ends = new CommittedEnds(view, _peers, parts.Time);
        Contents = new SegmentContents(view, _peers, parts.Time);
        _maintenance = new SegmentMaintenance(parts, view, proposer, (Segments, _peers), Clock, leads);
        _cursorHost = new CursorHost(view, Segments, Committed, proposer, parts.Time, parts.Logging, Ends);
        Cursors = new SharedCursors(view, _cursorHost, _calls, parts.Time, parts.Logging);
        Groups = new ConsumerGroups(view, _cursorHost, _calls, parts.Time, parts.Logging);
        KafkaRelay = new CoordinatorRelay(view, _calls);
        CoordinatorDependencies coordinators = new(view, Segments, Reader, proposer, parts.Time, parts.Logging.CreateLogger<GroupHost>());
        KafkaGroups = new GroupHost(coordinators, _calls, Ends.IsLedAsync, parts.Options.FirstRebalanceDelay);
        ILogger log = parts.Logging.CreateLogger<TransactionHost>();
        Transactions = new TransactionService(coordinators with { Log = log }, _calls, Ends.IsLedAsync, Router, KafkaGroups);
        _abandoned = new AbandonedTransactions(view, Segments, KafkaGroups, Transactions, parts.Time, log);
    }

    /// <summary>The local segment replicas.</summary>
    public SegmentHost Segments { get; }

    /// <summary>Routes appends to the partition leader.</summary>
    public PartitionRouter Router { get; }

    /// <summary>Reads from a local or remote replica.</summary>
    public PartitionReader Reader { get; }

    /// <summary>Null if this node has no object store.</summary>
    public TieredStorage? Tier { get; }

    public ClusterClock Clock { get; }

    public CompactionPause CompactionPause { get; }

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

    /// <summary>Routes native consumer group requests to their coordinator.</summary>
    public ConsumerGroups Groups { get; }

    /// <summary>The native consumer groups that this node coordinates.</summary>
    public IEnumerable<GroupProgressSummary> OwnedGroups => _cursorHost.Groups;

    /// <summary>The Kafka consumer groups that this node coordinates.</summary>
    public GroupHost KafkaGroups { get; }

    /// <summary>This node's transaction coordinators, and the requests between coordinators and participants.</summary>
    public TransactionService Transactions { get; }

    /// <summary>Forwards Kafka requests to remote coordinators.</summary>
    public CoordinatorRelay KafkaRelay { get; }

    /// <summary>Sends requests about segments to their replicas.</summary>
    public ISegmentPeers Peers => _peers;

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
        if (!ReferenceEquals(_seen, state))
        {
            _seen = state;
            _maintenance.Trigger();
        }
    }

    /// <summary>Starts the maintenance loops.</summary>
    public void RunIn(TaskSupervisor loops)
    {
        _maintenance.RunIn(loops);
        loops.Run("aborting abandoned transactions", _abandoned.RunAsync);
    }

    /// <summary>Triggers a failover check after peer liveness or the metadata leader has changed.</summary>
    public void Trigger() => _maintenance.Trigger();

    public async ValueTask DisposeAsync()
    {
        _maintenance.Dispose();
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
}
