using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.KafkaGroups;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// What carries entries: this node's copies of segments, the ways to those of others, the shared cursors, and what keeps copies whole. Only puts them together.
/// </summary>
internal sealed class DataPlane : IDataPlane, IAsyncDisposable
{
    private readonly CursorHost _cursorHost;
    private readonly SegmentPeers _peers;
    private readonly SegmentMaintenance _care;
    private readonly ProducerHost _producers;
    private readonly PeerCalls _calls = new();
    private ClusterMetadata? _seen;

    /// <summary>Puts the parts together; nothing runs yet.</summary>
    /// <param name="parts">What it is made on.</param>
    /// <param name="view">What is known of the cluster.</param>
    /// <param name="proposer">Changes what the cluster has agreed on.</param>
    /// <param name="replacesStore">Whether the store took the place of one that was lost.</param>
    /// <param name="leads">Whether this node leads the metadata group: then it seals what dead nodes left.</param>
    public DataPlane(NodeDependencies parts, IClusterView view, IMetadataProposer proposer, bool replacesStore, Func<bool> leads)
    {
        Segments = new SegmentHost(parts.Engine, view.Own, new SegmentHostOptions
        {
            Fsync = parts.Options.Fsync,
            BootId = BootId.Read(),
            ReplacesStore = replacesStore,
            HasHeir = partition => RolloverPolicy.HasHeir(view, partition),
            Time = parts.Time,
            Logging = parts.Logging,
        });
        _producers = new ProducerHost(parts.Engine, Segments, view, proposer, _calls, parts.Time, parts.Logging);
        Router = new PartitionRouter(view, Segments, parts.Engine.WaitForRoomAsync, _calls, parts.Time, parts.Logging);
        _peers = new SegmentPeers(view, Segments, parts.Time, parts.Logging);
        Reader = new PartitionReader(view, _peers, Segments, _peers.Log, parts.Time);
        Ends = new CommittedEnds(view, _peers, parts.Time);
        Contents = new SegmentContents(view, _peers, parts.Time);
        _care = new SegmentMaintenance(parts, view, proposer, (Segments, _peers), leads);
        _cursorHost = new CursorHost(view, Segments, Reader, proposer, parts.Time, parts.Logging, Ends);
        Cursors = new SharedCursors(view, _cursorHost, _calls, parts.Time, parts.Logging);
        Groups = new ConsumerGroups(view, _cursorHost, _calls, parts.Time, parts.Logging);
        KafkaRelay = new GroupRelay(_calls);
        KafkaGroups = new GroupHost(
            new CoordinationParts(view, Segments, Reader, proposer, parts.Time, parts.Logging.CreateLogger<GroupHost>()),
            _calls,
            Ends.IsLedAsync,
            parts.Options.FirstRebalanceDelay);
    }

    /// <summary>This node's copies.</summary>
    public SegmentHost Segments { get; }

    /// <summary>Appends, routed to the segment's leader.</summary>
    public PartitionRouter Router { get; }

    /// <summary>Reads, from any node with a copy.</summary>
    public PartitionReader Reader { get; }

    /// <summary>How much is committed, wherever it is.</summary>
    public CommittedEnds Ends { get; }

    /// <summary>What segments hold that are about to be sealed.</summary>
    public SegmentContents Contents { get; }

    /// <summary>Cursors, routed to their owner.</summary>
    public SharedCursors Cursors { get; }

    /// <summary>What a node lacks, and how far it is with fetching it; null when it does not answer in time.</summary>
    public ValueTask<CopyReport?> ReportAsync(NodeId node, CancellationToken cancellationToken) => _peers.ReportAsync(node, cancellationToken);

    /// <summary>Consumer groups, routed to their owner.</summary>
    public ConsumerGroups Groups { get; }

    /// <summary>The consumer groups that this node owns.</summary>
    public IEnumerable<GroupStanding> OwnedGroups => _cursorHost.Groups;

    /// <summary>Groups of Kafka's clients that this node coordinates.</summary>
    public GroupHost KafkaGroups { get; }

    /// <summary>The way to groups that others coordinate.</summary>
    public GroupRelay KafkaRelay { get; }

    /// <summary>What other nodes ask of it.</summary>
    public void RegisterWith(PeerServices services)
    {
        Segments.RegisterWith(services);
        Router.RegisterWith(services);
        _producers.RegisterWith(services);
        _peers.RegisterWith(services);
        _care.RegisterWith(services);
        Cursors.RegisterWith(services);
        Groups.RegisterWith(services);
        KafkaRelay.RegisterWith(services);
        KafkaGroups.RegisterWith(services);
    }

    /// <summary>From here on others are reached by <paramref name="network"/>, which has not started.</summary>
    public async Task StartAsync(PeerNetwork network, CancellationToken cancellationToken)
    {
        _producers.Load();
        _calls.Join(network);
        await Segments.StartAsync(network, cancellationToken);
        _peers.Join(network);
    }

    /// <summary>Follows the metadata: leases first, then what rests on them. One caller at a time.</summary>
    public void Reconcile(ClusterMetadata state)
    {
        Segments.Reconcile(state);
        _cursorHost.Reconcile(state);
        KafkaGroups.Reconcile(state);
        _producers.Reconcile(state);
        if (!ReferenceEquals(_seen, state))
        {
            _seen = state;
            _care.Trigger();
        }
    }

    /// <summary>Keeps copies whole, and seals what dead nodes left while this node leads the metadata group, by loops in <paramref name="loops"/>.</summary>
    public void RunIn(TaskSupervisor loops) => _care.RunIn(loops);

    /// <summary>A node has come or gone, or the leader of the metadata group has changed: there may be something to seal.</summary>
    public void Trigger() => _care.Trigger();

    public async ValueTask DisposeAsync()
    {
        _care.Dispose();
        _peers.StopWaiting();
        _peers.Dispose();
        await Groups.DisposeAsync();
        await Cursors.DisposeAsync();
        await _cursorHost.DisposeAsync();
        await KafkaGroups.DisposeAsync();
        await Router.DisposeAsync();
        await _producers.DisposeAsync();
        await Segments.DisposeAsync();
    }
}
