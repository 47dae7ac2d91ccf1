using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Identity;
using Walrus.Broker.Node.Joining;
using Walrus.Broker.Node.Links;
using Walrus.Broker.Node.Membership;
using Walrus.Broker.Node.Metadata;
using Walrus.Cluster;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// A node's part in its cluster, from entering to leaving: the metadata group, the links to the others, its copies of segments, and the loops that act on the
/// metadata. A single node is a cluster of one and has all of it.
/// </summary>
internal sealed partial class ClusterNode : IAsyncDisposable
{
    private readonly NodeDependencies _parts;
    private readonly TaskSupervisor _loops;
    private readonly ILogger _log;
    private readonly MetadataFeed _feed = new();
    private readonly RaftClient _raft;
    private readonly RolloverMonitor _rollover;
    private readonly EvictionMonitor _dismissal;
    private readonly FullDisks _disks;
    private NodeRecordUpdater? _records;
    private RaftHost? _group;
    private PeerNetwork? _network;

    private ClusterNode(NodeDependencies parts, NodeRecord record)
    {
        NodeLife own = new(new NodeId(record.Node), new Incarnation(record.Starts));
        _parts = parts;
        _log = parts.Logging.CreateLogger<ClusterNode>();
        _loops = new TaskSupervisor(parts.Logging.CreateLogger<TaskSupervisor>());
        Liveness = new PeerLiveness();
        _dismissal = new EvictionMonitor(own);
        _disks = new FullDisks(parts.Engine, own.Node, parts.Time);
        View = new ClusterView(own, _feed, Liveness, _disks.IsFull) { MajorityCheck = () => _group is null || Isolation is null };
        (parts.Logging as NameResolvingLoggerFactory)?.Follow(View);
        _raft = new RaftClient(ClusterChannels.Proposals, new MetadataResultCodec(), parts.Time);
        Proposer = new RaftProposer(_raft, _feed);
        Data = new DataPlane(parts, View, Proposer, replacesStore: record.StoreNumber > 0, () => _group is { Status.IsLeader: true });
        Figures = new NodeStatsService(View, Data, parts.Directory, parts.Time);
        PeerPortWarning = new PeerPortWarning(View, parts.Options, parts.Logging.CreateLogger<PeerPortWarning>());
        Timeline = new Timeline(_feed, parts.Time);
        Liveness.Changed += (_, _) => Timeline.Look(View);
        _rollover = new RolloverMonitor(View, Proposer, Data.Segments, parts.Options.MonitorInterval, parts.Time, parts.Logging.CreateLogger<RolloverMonitor>())
        {
            Contents = Data.Contents,
            EntriesMaxHere = parts.Options.IsSegmentEntriesSet ? parts.Options.SegmentEntriesMax : null,
        };
    }

    /// <summary>What this node knows of the cluster.</summary>
    public ClusterView View { get; }

    /// <summary>Changes what the cluster has agreed on.</summary>
    public IMetadataProposer Proposer { get; }

    /// <summary>Which nodes answer.</summary>
    public PeerLiveness Liveness { get; }

    /// <summary>Segments, cursors, and the ways to those of others.</summary>
    public DataPlane Data { get; }

    /// <summary>How the nodes stand, for people.</summary>
    public NodeStatsService Figures { get; }

    /// <summary>What has happened in the cluster since this node takes part.</summary>
    public Timeline Timeline { get; }

    public PeerPortWarning PeerPortWarning { get; }

    public ILoggerFactory Logging => _parts.Logging;

    public Advertisement Advertised => _parts.Advertised;

    /// <summary>This node's part in the metadata group.</summary>
    public RaftHost Group => _group!;

    /// <summary>Says that this node, with those that answer it, is no majority, so that nothing is acknowledged here; null while it is one.</summary>
    public string? Isolation => GroupMembers.DescribeIsolation(Group.Status.Members, View.IsLive);

    /// <summary>Whether there is no other node that could take over.</summary>
    public bool IsAlone => View.State.Nodes.Values.All(node => node.Id == View.Own.Node || node.Status == NodeStatus.Removed);

    /// <summary>How many members do not answer this node.</summary>
    public long SilentNodes => View.State.Nodes.Values.LongCount(node => node.Status is NodeStatus.Alive or NodeStatus.Draining && !View.IsLive(node.Id));

    /// <summary>What this node lacks; null while it cannot tell.</summary>
    public CopyReport? Copies
    {
        get
        {
            ValueTask<CopyReport?> own = Data.ReportAsync(View.Own.Node, CancellationToken.None);
            return own.IsCompletedSuccessfully ? own.Result : null;
        }
    }

    /// <summary>Completes when the node cannot take part any more, with the cause; with null when it was stopped.</summary>
    public Task<Exception?> Ended { get; private set; } = Task.FromResult<Exception?>(null);

    /// <summary>Enters the cluster; the node takes part when this returns. Waits for a leader for as long as it takes.</summary>
    /// <exception cref="NodeStartException">The node may not take part; the message says why.</exception>
    /// <exception cref="Storage.StorageException">The store cannot be read or written.</exception>
    public static async Task<ClusterNode> StartAsync(NodeDependencies parts, CancellationToken cancellationToken)
    {
        NodeRecordStore records = new(parts.Engine, parts.Directory);
        StartPlan plan = await IdentityResolver.EnterAsync(parts, records, cancellationToken);
        ClusterNode node = new(parts, plan.Record);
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

    /// <summary>What a node's build reads and writes; null while it does not answer.</summary>
    public FormatLevel? LevelOf(NodeId node) => node == View.Own.Node ? FormatLevel.Newest : View.IsLive(node) ? _network?.LevelOf(node) : null;

    /// <summary>Applies here everything that was answered anywhere before. False when this node's part in the metadata has ended.</summary>
    public async ValueTask<bool> CatchUpAsync(CancellationToken cancellationToken) =>
        (await _raft.ReadIndexAsync(cancellationToken)).End == RaftEnd.Done;

    /// <summary>Has another node lead a partition that this one leads.</summary>
    public Task HandOverAsync(PartitionId partition, CancellationToken cancellationToken) => _rollover.HandOverAsync(cancellationToken, partition);

    /// <summary>
    /// Before a graceful stop: hands what this node leads to others that answer, segments first, then the metadata group. Bounded; what does not come to its
    /// end is left to failover, as is all of it when this node can neither write nor propose: it is to be gone soon.
    /// </summary>
    public async Task HandOverAsync()
    {
        if (_parts.Engine.Failure is not null || Group.Stopped.IsCompleted)
        {
            return;
        }

        using CancellationTokenSource bound = new(Limits.HandOverMax, _parts.Time);
        try
        {
            await _rollover.HandOverAsync(bound.Token);
            NodeId heir = Group.Status is { IsLeader: true } status ? GroupMembers.HeirOf(status, View.State.Nodes, View.IsLive) : NodeId.None;
            if (!heir.IsNone)
            {
                _ = await Group.TransferLeadershipAsync(heir, bound.Token);
            }
        }
        catch (OperationCanceledException)
        {
            LogHandOverTookTooLong(Limits.HandOverMax);
        }
    }

    /// <summary>Stops everything that the part is made of, in the reverse order; requests in flight end as unknown.</summary>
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
        _group = await RaftHost.StartAsync(GroupOptions(plan), _parts.Engine, new MetadataReplica(new MetadataMachine(Timeline)), transport, cancellationToken);
        _records = new NodeRecordUpdater(records, plan.Record, () => Group.Status.Members, _parts.Logging.CreateLogger<NodeRecordUpdater>());
        SecretDistributor secret = new(View, Proposer, _records, _network, _parts.Logging.CreateLogger<SecretDistributor>());
        transport.Join(_network, Group);
        _disks.Join(_network);
        Figures.Join(_network);
        _raft.Join(_network, Group);
        PeerDirectory directory = new(View.Own.Node, _network, node => GroupMembers.Contain(Group.Status.Members, node));
        foreach (PeerRecord peer in plan.Record.Peers)
        {
            directory.Add(new NodeId(peer.Node), new PeerAddress(peer.Host, peer.Port));
        }

        await Data.StartAsync(_network, cancellationToken);
        _parts.Links.Start();
        if (plan.IsAlone)
        {
            await CheckMemoryAsync(cancellationToken);
        }

        MembershipReconciler members = new(Group, View, _parts.Logging.CreateLogger<MembershipReconciler>());
        Reconciler reconciler = new(
            View,
            [state => _dismissal.Reconcile(state, Group.Status), directory.Reconcile, Data.Reconcile, _records.Reconcile, _rollover.Reconcile, members.Reconcile],
            _parts.Time,
            _parts.Logging.CreateLogger<Reconciler>());
        Liveness.Changed += (_, _) => Data.Trigger();
        Liveness.Changed += (_, _) => _rollover.Trigger();
        _disks.Changed += (_, _) => _rollover.Trigger();
        Group.RoleChanged += (_, _) => Data.Trigger();
        RunLoops(reconciler, members);
        _loops.Run("distributing the cluster secret", secret.RunAsync);
        _loops.Run("finding members that have moved", IdentityResolver.Search(_parts, plan, _network, () => !Group.Status.Leader.IsNone).RunAsync);
        Ended = EndAsync();
        await EnterAsync(plan.Record, _records.BecomeMemberAsync, cancellationToken);
        Timeline.Begin(View);
        _loops.Run("checking the peer port's protection", PeerPortWarning.RunAsync);
    }

    /// <summary>
    /// A repaired store may lack what the broker knew of its topics. In a cluster the others know it; one that is alone would give the numbers of forgotten
    /// topics and segments, whose entries are still here, to new ones. Before anything is done by what it knows.
    /// </summary>
    /// <exception cref="NodeStartException">Something is forgotten.</exception>
    private async Task CheckMemoryAsync(CancellationToken cancellationToken)
    {
        string? forgotten = Group.Status.Loss;
        if (forgotten is null && await CatchUpAsync(cancellationToken) && Data.Segments.FindUnknown(View.State) is { } segment)
        {
            forgotten = $"There are entries of segment {segment}, of which it knows nothing.";
        }

        if (forgotten is not null)
        {
            throw new NodeStartException(
                $"What this broker knew of its topics was damaged, and no other node has it. {forgotten} No broker can start from {_parts.Directory}, but the entries are there: `walrus-cli inspect {_parts.Directory}` lists "
                + $"the topics by number, and `walrus-cli export __seg.NUMBER FILE --data-dir {_parts.Directory}` writes what one has. Start with an empty directory, and import that.");
        }
    }

    /// <summary>
    /// A store that has failed ends the part like the rest: the links would go on, and with them the leases and the leadership of the metadata group, for which
    /// nothing is written while nothing happens.
    /// </summary>
    private async Task<Exception?> EndAsync()
    {
        Task<StorageException> store = _parts.Engine.Failed;
        _ = await Task.WhenAny((Task)Group.Stopped, _loops.Failed, _dismissal.Told, store);
        return store.IsCompleted ? await store
            : _dismissal.Told.IsCompleted ? await _dismissal.Told
            : _loops.Failed.IsCompleted ? await _loops.Failed
            : await Group.Stopped;
    }

    /// <summary>Waits for a leader as long as it takes, but not any longer than this node has business here.</summary>
    private async Task EnterAsync(NodeRecord record, Func<Task> becomeMember, CancellationToken cancellationToken)
    {
        using CancellationTokenSource given = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task entering = new NodeRegistration(_parts, View, Proposer, Data.Segments.Settled, _parts.Logging.CreateLogger<NodeRegistration>()).EnterAsync(record, becomeMember, given.Token);
        if (await Task.WhenAny(entering, Ended) == Ended && await Ended is { } cause)
        {
            await given.CancelAsync();
            await entering.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            throw cause is NodeStartException ? cause : new NodeStartException($"This node cannot take part: {cause.Message}", cause);
        }

        await entering;
    }

    private PeerNetwork OpenNetwork(StartPlan plan, PeerTransport transport)
    {
        PeerServices services = new();
        transport.RegisterWith(services);
        _raft.RegisterWith(services);
        _disks.RegisterWith(services);
        Figures.RegisterWith(services);
        Data.RegisterWith(services);
        services.Observe(Liveness).Observe(_dismissal).OnGuestRequest(
            ClusterChannels.Joining,
            JoinClient.Kind,
            new JoinService(
                View,
                Proposer,
                () => NodeRecordUpdater.Peers(View.State, Group.Status.Members, NodeId.None),
                CatchUpAsync,
                _parts.Time,
                _parts.Logging));
        PeerIdentity identity = new(new ClusterId(plan.Record.Cluster), View.Own.Node, View.Own.Incarnation, _parts.Advertised.Peer);
        return _parts.Links.Open(identity, services, Chance());
    }

    private RaftHostOptions GroupOptions(StartPlan plan) => new()
    {
        Raft = new RaftOptions { Id = RaftMember.Of(View.Own.Node, plan.Record.StoreNumber), HeartbeatTicks = Limits.NodeHeartbeatTicks, IsBarrier = static command => CommandLevels.IsBarrier(command.Span) },
        Start = plan.RaftStart,
        InitialMembers = plan.Record.Phase == NodePhase.Founding ? MemberSet.OfVoters(View.Own.Node) : MemberSet.Empty,
        Jitter = Chance().Next,
        Time = _parts.Time,
        Logging = _parts.Logging,
    };

    /// <summary>Chance that differs between nodes and starts.</summary>
    private static Random Chance() => new(RandomNumberGenerator.GetInt32(int.MaxValue));

    private void RunLoops(Reconciler reconciler, MembershipReconciler members)
    {
        _loops.Run("following the metadata", reconciler.RunAsync);
        _loops.Run("raising the store to the cluster's level", new StoreFormatUpgrader(View, _parts.Engine).RunAsync);
        _loops.Run("the rollover monitor", _rollover.RunAsync);
        _loops.Run("telling others that the disk is full", _disks.RunAsync);
        _loops.Run("the care of the metadata group", members.RunAsync);
        ListenerPublisher listeners = new(View, Proposer, Advertised.Listeners, _parts.Logging.CreateLogger<ListenerPublisher>());
        _loops.Run("publishing the listeners", listeners.RunAsync);
        Data.RunIn(_loops);
    }

    [LoggerMessage(1340, LogLevel.Warning, "What this node leads was not handed over within {Max}: the others take it when this node is gone")]
    private partial void LogHandOverTookTooLong(TimeSpan max);
}
