using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Identity;
using Walrus.Broker.Node.Joining;
using Walrus.Broker.Node.Links;
using Walrus.Broker.Node.Membership;
using Walrus.Broker.Node.Metadata;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// The runtime of a cluster member: the metadata Raft group, peer connections, the data plane and the background loops. A standalone broker
/// is a cluster of one node.
/// </summary>
internal sealed partial class ClusterNode : IAsyncDisposable
{
    /// <summary>Raft heartbeat interval in ticks: a fifth of the minimum election timeout.</summary>
    public const int NodeHeartbeatTicks = 2;

    /// <summary>Timeout for leadership transfer during graceful shutdown.</summary>
    public static readonly TimeSpan HandOverMax = TimeSpan.FromSeconds(6);

    private readonly NodeDependencies _context;
    private readonly TaskSupervisor _loops;
    private readonly ILogger _log;
    private readonly MetadataFeed _feed = new();
    private readonly RaftClient _raft;
    private readonly EvictionMonitor _eviction;
    private readonly HealthMonitor _health;
    private NodeRecordUpdater? _records;
    private RaftHost? _group;
    private PeerNetwork? _network;

    private ClusterNode(NodeDependencies context, NodeRecord record)
    {
        NodeIncarnation own = new(new NodeId(record.Node), new Incarnation(record.Starts));
        _context = context;
        _log = context.Logging.CreateLogger<ClusterNode>();
        _loops = new TaskSupervisor(context.Logging.CreateLogger<TaskSupervisor>());
        _eviction = new EvictionMonitor(own);
        Mismatches = new ClusterMismatches(own.Node, context.Advertised.Peer, context.Time, record.IsNewCluster);
        _health = new HealthMonitor(own, () => _feed.State, context.Engine, context.Options.Timeouts, context.Time, context.Logging);
        View = new ClusterView(own, _feed, _health)
        {
            MajorityCheck = () => _group is null || Isolation is null,
            StoreDirectory = context.Directory,
        };
        (context.Logging as NameResolvingLoggerFactory)?.Follow(View);
        _raft = new RaftClient(ClusterChannels.Proposals, new MetadataResultCodec(), context.Time);
        Proposer = new RaftProposer(_raft, _feed);
        MetadataAccess metadata = new(View, Proposer, CatchUpAsync, () => _group is { Status.IsLeader: true });
        Data = new DataPlane(context, metadata, replacesStore: record.StoreNumber > 0, DataPlaneHooks.None);
        Figures = new NodeStatsService(View, Data, context.Time);
        SecurityWarnings = new SecurityWarnings(View, context.Options, context.Logging.CreateLogger<SecurityWarnings>());
        Timeline = new Timeline(_feed, context.Time);
        Recent = new RecentNodes(context.Time);
        Census = new ReplicaCensus(View, Data.ReportAsync, context.Time);
        _health.Changed += (_, _) => Timeline.Look(View);
        _health.Changed += (_, _) => OnLivenessChanged();
    }

    /// <summary>This node's view of the cluster metadata and of peer liveness.</summary>
    public ClusterView View { get; }

    /// <summary>Proposes metadata changes through Raft.</summary>
    public IMetadataProposer Proposer { get; }

    /// <summary>Tracks which peers are reachable.</summary>
    public PeerLiveness Liveness => _health.Liveness;

    /// <summary>The local replicas and coordinators, and the routing to remote ones.</summary>
    public DataPlane Data { get; }

    /// <summary>Collects node statistics for the console.</summary>
    public NodeStatsService Figures { get; }

    /// <summary>The cluster events that this node has observed since it started.</summary>
    public Timeline Timeline { get; }

    public SecurityWarnings SecurityWarnings { get; }

    public ClusterMismatches Mismatches { get; }

    public RecentNodes Recent { get; }

    public ReplicaCensus Census { get; }

    public ILoggerFactory Logging => _context.Logging;

    public Advertisement Advertised => _context.Advertised;

    /// <summary>This node's member of the metadata Raft group.</summary>
    public RaftHost Group => _group!;

    /// <summary>Explains why this node cannot reach a majority. Null while it can.</summary>
    public string? Isolation => GroupMembers.DescribeIsolation(Group.Status.Members, View.IsLive);

    /// <summary>Whether there is no other node that could take over.</summary>
    public bool IsAlone => View.State.Nodes.Values.All(node => node.Id == View.Own.Node || node.Status == NodeStatus.Removed);

    /// <summary>The number of members that this node cannot reach.</summary>
    public long SilentNodes =>
        View.State.Nodes.Values.LongCount(node => node.Status is NodeStatus.Alive or NodeStatus.Draining && !View.IsLive(node.Id));

    /// <summary>The number of partitions that lack the nodes to accept writes, and that no failover can help.</summary>
    public long OfflinePartitions
    {
        get
        {
            if (SilentNodes == 0)
            {
                return 0;
            }

            IEnumerable<PartitionMetadata> partitions = View.State.Partitions().Select(static one => one.Partition);
            return View.HasMajority
                ? partitions.LongCount(partition => PartitionReplicas.IsOffline(View, partition))
                : partitions.LongCount(partition => PartitionReplicas.NeedsFailover(View, partition));
        }
    }

    /// <summary>The report on this node's missing and corrupt replicas. Null if it is not available yet.</summary>
    public ReplicaRepairReport? Copies
    {
        get
        {
            ValueTask<ReplicaRepairReport?> own = Data.ReportAsync(View.Own.Node, CancellationToken.None);
            return own.IsCompletedSuccessfully ? own.Result : null;
        }
    }

    /// <summary>Completes with the cause of a fatal failure, or with null after a normal stop.</summary>
    public Task<Exception?> Ended { get; private set; } = Task.FromResult<Exception?>(null);

    /// <summary>Starts the node and registers it with the cluster. Waits indefinitely for a metadata leader.</summary>
    /// <exception cref="NodeStartException">The cluster rejects the node.</exception>
    /// <exception cref="Storage.StorageException">The store cannot be read or written.</exception>
    public static async Task<ClusterNode> StartAsync(NodeDependencies context, CancellationToken cancellationToken)
    {
        NodeRecordStore records = new(context.Engine, context.Directory);
        StartPlan plan = await IdentityResolver.EnterAsync(context, records, cancellationToken);
        ClusterNode node = new(context, plan.Record);
        try
        {
            await node.RunAsync(plan, records, cancellationToken);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the newest format level that a node supports, or null if the node is unreachable.</summary>
    public FormatLevel? LevelOf(NodeId node) =>
        node == View.Own.Node ? FormatLevel.Newest : View.IsLive(node) ? _network?.LevelOf(node) : null;

    /// <summary>Waits until this node has applied all committed metadata changes (Raft ReadIndex). Returns false if that fails.</summary>
    public async ValueTask<bool> CatchUpAsync(CancellationToken cancellationToken) =>
        (await _raft.ReadIndexAsync(cancellationToken)).End == RaftOutcome.Done;

    /// <summary>Transfers the leadership of one partition to another node.</summary>
    public Task HandOverAsync(PartitionId partition, CancellationToken cancellationToken) =>
        Data.Rollover.HandOverAsync(cancellationToken, partition);

    /// <summary>
    /// Transfers segment leadership, then Raft leadership, before a graceful stop. Failover covers anything that is not transferred within
    /// the timeout, or everything if the store or Raft has failed.
    /// </summary>
    public async Task HandOverAsync()
    {
        if (_context.Engine.Failure is not null || Group.Stopped.IsCompleted)
        {
            return;
        }

        _health.AnnounceStop();
        using CancellationTokenSource bound = new(HandOverMax, _context.Time);
        try
        {
            await Data.Rollover.HandOverAsync(bound.Token);
            NodeId heir = Group.Status is { IsLeader: true } status
                ? GroupMembers.HeirOf(status, View.State.Nodes, View.IsLive)
                : NodeId.None;
            if (!heir.IsNone)
            {
                _ = await Group.TransferLeadershipAsync(heir, bound.Token);
            }
        }
        catch (OperationCanceledException)
        {
            LogHandOverTookTooLong(HandOverMax);
        }
    }

    /// <summary>Stops the components in reverse start order. In-flight requests complete with an unknown outcome.</summary>
    public async ValueTask DisposeAsync()
    {
        await _loops.DisposeAsync();
        await Data.DisposeAsync();
        if (_network is not null)
        {
            await _network.StopAsync(CancellationToken.None);
        }

        if (_group is not null)
        {
            await _group.DisposeAsync();
        }

        if (_records is not null)
        {
            await _records.DisposeAsync();
        }
    }

    private async Task RunAsync(StartPlan plan, NodeRecordStore records, CancellationToken cancellationToken)
    {
        PeerTransport transport = new();
        _network = OpenNetwork(plan, transport);
        _group = await RaftHost.StartAsync(
            GroupOptions(plan), _context.Engine, new MetadataReplica(new MetadataMachine(Timeline)), transport, cancellationToken);
        _records = new NodeRecordUpdater(
            records, plan.Record, () => Group.Status.Members, _context.Logging.CreateLogger<NodeRecordUpdater>());
        SecretDistributor secret = new(View, Proposer, _records, _network, _context.Logging.CreateLogger<SecretDistributor>());
        transport.Join(_network, Group);
        _health.Join(_network);
        Figures.Join(_network);
        _raft.Join(_network, Group);
        PeerDirectory directory = new(View.Own.Node, _network, node => GroupMembers.Contain(Group.Status.Members, node));
        foreach (PeerRecord peer in plan.Record.Peers)
        {
            directory.Add(new NodeId(peer.Node), new PeerAddress(peer.Host, peer.Port));
        }

        await Data.StartAsync(_network, cancellationToken);
        _loops.Run("catching up after the start", Data.TrackCatchUp().RunAsync);
        _context.Links.Start();
        if (plan.IsAlone)
        {
            await CheckMetadataLossAsync(cancellationToken);
        }

        MembershipReconciler members = new(Group, View, _context.Logging.CreateLogger<MembershipReconciler>());
        Reconciler reconciler = new(
            View,
            [
                _ => _eviction.Reconcile(_feed.Replayed, Group.Status),
                _ => directory.Reconcile(_feed.Replayed),
                Data.Reconcile,
                _records.Reconcile,
                members.Reconcile,
            ],
            _context.Time,
            _context.Logging.CreateLogger<Reconciler>());
        RunLoops(reconciler, members);
        _loops.Run("cluster secret distribution", secret.RunAsync);
        _loops.Run("peer discovery", IdentityResolver.Search(_context, plan, _network, () => !Group.Status.Leader.IsNone).RunAsync);
        Ended = EndAsync();
        await EnterAsync(plan.Record, _records.BecomeMemberAsync, cancellationToken);
        Timeline.Begin(View);
        _loops.Run("checking the security settings", SecurityWarnings.RunAsync);
        _loops.Run("the probation of a new cluster", stop => Mismatches.RunAsync(() => IsAlone, _records.Establish, stop));
        _loops.Run("collecting repair reports", Census.RunAsync);
        OnLivenessChanged();
    }

    private void OnLivenessChanged()
    {
        Recent.Observe(View.State, View.IsLive);
        Census.Trigger();
    }

    /// <summary>
    /// Verifies that a standalone node has not lost metadata, which can happen when a corrupt store is repaired. With no peer to restore
    /// the metadata from, the node would reuse the IDs of topics and segments whose records still exist. Must run before the metadata is
    /// applied to the local replicas.
    /// </summary>
    /// <exception cref="NodeStartException">Metadata was lost.</exception>
    private async Task CheckMetadataLossAsync(CancellationToken cancellationToken)
    {
        string? forgotten = Group.Status.Loss;
        if (forgotten is null && await CatchUpAsync(cancellationToken) && Data.Segments.FindUnknown(_feed.Replayed) is { } segment)
        {
            forgotten = $"The store has records of segment {segment}, which is missing from the metadata.";
        }

        if (forgotten is not null)
        {
            throw new NodeStartException(
                $"This broker's topic metadata is corrupt, and no other node has a replica. {forgotten} No broker can start from "
                    + $"{_context.Directory}, but the records can be salvaged: `walrus-cli inspect {_context.Directory}` lists "
                + $"the topics by number, and `walrus-cli export __seg.NUMBER FILE --output json --data-dir {_context.Directory}` "
                + "exports one topic. Then start with an empty directory, and import the files with `--format json`.");
        }
    }

    /// <summary>
    /// Waits until the node stops or fails, and returns the cause (null for a normal stop). A storage failure is fatal immediately, because
    /// an idle node would otherwise remain a leader although it cannot write.
    /// </summary>
    private async Task<Exception?> EndAsync()
    {
        Task<StorageException> store = _context.Engine.Failed;
        _ = await Task.WhenAny((Task)Group.Stopped, _loops.Failed, _eviction.Evicted, store);
        return store.IsCompleted ? await store
            : _eviction.Evicted.IsCompleted ? await _eviction.Evicted
            : _loops.Failed.IsCompleted ? await _loops.Failed
            : await Group.Stopped;
    }

    /// <summary>Registers the node, and aborts the wait if the node fails or is evicted.</summary>
    private async Task EnterAsync(NodeRecord record, Func<Task> becomeMember, CancellationToken cancellationToken)
    {
        using CancellationTokenSource given = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        BaselineUpgrade upgrade = new(_feed, Proposer, CatchUpAsync, _context.Logging.CreateLogger<BaselineUpgrade>());
        Task entering = new NodeRegistration(
            _context, View, Proposer, upgrade, Data.Segments.Settled, _context.Logging.CreateLogger<NodeRegistration>())
            .EnterAsync(record, becomeMember, given.Token);
        if (await Task.WhenAny(entering, Ended) == Ended && await Ended is { } cause)
        {
            await given.CancelAsync();
            await entering.ContinueWith(
                static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            throw cause is NodeStartException
                ? cause
                : new NodeStartException($"This node cannot join the cluster: {cause.Message}", cause);
        }

        await entering;
    }

    private PeerNetwork OpenNetwork(StartPlan plan, PeerTransport transport)
    {
        PeerServices services = new();
        transport.RegisterWith(services);
        _raft.RegisterWith(services);
        Figures.RegisterWith(services);
        Data.RegisterWith(services);
        _health.RegisterWith(services);
        services.Observe(_eviction).Observe(Mismatches).OnGuestRequest(
            ClusterChannels.Joining,
            JoinClient.Kind,
            new JoinService(
                View,
                Proposer,
                () => NodeRecordUpdater.Peers(View.State, Group.Status.Members, NodeId.None),
                CatchUpAsync,
                _context.Time,
                _context.Logging));
        PeerIdentity identity = new(new ClusterId(plan.Record.Cluster), View.Own.Node, View.Own.Incarnation, _context.Advertised.Peer);
        return _context.Links.Open(identity, services, CreateJitter());
    }

    private RaftHostOptions GroupOptions(StartPlan plan) => new()
    {
        Raft = new RaftOptions
        {
            Id = RaftMember.Of(View.Own.Node, plan.Record.StoreNumber),
            HeartbeatTicks = NodeHeartbeatTicks,
            ElectionTicks = View.Timeouts.ElectionTicks,
            IsBarrier = static command => CommandLevels.IsBarrier(command.Span),
        },
        ElectionSlowdown = _health.GetElectionSlowdown,
        Start = plan.RaftStart,
        InitialMembers = plan.Record.Phase == NodePhase.Founding ? MemberSet.OfVoters(View.Own.Node) : MemberSet.Empty,
        Jitter = CreateJitter().Next,
        Time = _context.Time,
        Logging = _context.Logging,
        StoreDirectory = _context.Directory,
    };

    /// <summary>Creates a jitter source whose seed differs between nodes and starts.</summary>
    private static Random CreateJitter() => new(RandomNumberGenerator.GetInt32(int.MaxValue));

    private void RunLoops(Reconciler reconciler, MembershipReconciler members)
    {
        _loops.Run("metadata reconciliation", reconciler.RunAsync);
        _loops.Run("the store format upgrade", new StoreFormatUpgrader(View, _context.Engine).RunAsync);
        _loops.Run("Raft membership reconciliation", members.RunAsync);
        NodeSettingsPublisher publisher = new(View, Proposer);
        _loops.Run("publishing the listeners", stop => publisher.PublishListenersAsync(Advertised.Listeners, stop));
        _loops.Run("publishing the rack", stop => publisher.PublishRackAsync(_context.Options.Rack, stop));
        Data.RunIn(_loops, _health, Group);
    }

    [LoggerMessage(
        1340,
        LogLevel.Warning,
        "Leadership transfer did not finish within {Max}; the remaining partitions will fail over after this node stops")]
    private partial void LogHandOverTookTooLong(TimeSpan max);
}
