using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Broker.Configuration;
using Walrus.Broker.Faults;
using Walrus.Broker.Hosting;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Membership;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Peers;
using Walrus.Protocol;

namespace Walrus.Broker;

/// <summary>One node of a <see cref="WalrusCluster"/>, across its restarts.</summary>
internal sealed class ClusterMember(int node, string directory, LinkSwitch links, InjectedErrors errors, WalrusBrokerOptions shared)
    : IAsyncDisposable
{
    private ListenAddress? _http =
        shared.EffectiveHttpPort is { } port ? new ListenAddress("127.0.0.1", port == 0 ? 0 : port + node - 1) : null;
    private readonly RestartableListener _clients = new(shared.LoggerFactory ?? NullLoggerFactory.Instance);
    private volatile NodeHost? _host;
    private volatile bool _isPaused;
    private NodeFaults _faults = new(node, links, errors);
    private MemberLoggers? _loggers;
    private Task _dying = Task.CompletedTask;

    public int Node => node;

    /// <summary>The client address, which is stable across restarts.</summary>
    public string Address => _clients.EndPoint.ToString();

    /// <summary>The peer address, which changes at each restart.</summary>
    public string PeerAddress => _host!.Raft.ToString();

    /// <summary>The console's URL, which is stable across restarts. Null if the console is disabled.</summary>
    public Uri? Console => _http is { } http ? new Uri($"http://{http.Host}:{http.Port}") : null;

    public bool IsRunning => _host is not null;

    public NodeHost? Host => _host;

    public bool IsConnected => !_isPaused && Part?.View.HasMajority == true;

    public bool IsDiskFull
    {
        get => _faults.Disk.IsFull;
        set => _faults.Disk.IsFull = value;
    }

    /// <summary>Starts or restarts the node. <paramref name="join"/> is needed only for the first start.</summary>
    public async Task StartAsync(string? join, CancellationToken cancellationToken)
    {
        if (_host is not null)
        {
            throw new InvalidOperationException($"Node {node} is already running.");
        }

        await _dying; // The killed instance holds the data directory until it is disposed.
        _faults = new NodeFaults(node, links, errors);
        links.Rejoin(node);
        _isPaused = false;
        _loggers = shared.LoggerFactory is { } loggers ? new MemberLoggers(loggers, node) : null;
        WalrusBrokerOptions options = shared with { NodeId = node, Join = join, LoggerFactory = _loggers };
        NodeHost host = await NodeHost.StartAsync(
            options.ToNodeOptions(directory) with
            {
                Faults = _faults,
                Http = _http,
                ClientAdvertised = new PeerAddress(_clients.EndPoint.Address.ToString(), _clients.EndPoint.Port),
            },
            TimeProvider.System,
            cancellationToken);
        _host = host;
        _http = host.Http is { } http ? new ListenAddress("127.0.0.1", http.Port) : null;
        _clients.Open(host.Client);
    }

    public Task CreateInitialResourcesAsync(CancellationToken cancellationToken) =>
        InitialResources.CreateAsync(_host!, shared, cancellationToken);

    /// <summary>Simulates a crash: disconnects the node's network and disk, then disposes it in the background.</summary>
    public void Kill()
    {
        if (_host is not { } host)
        {
            return;
        }

        _host = null;
        _loggers?.Dispose();
        _clients.Close();
        links.Isolate(node);
        _faults.Disk.CutOff();
        _dying = Task.Run(() => host.DisposeAsync(isDead: true).AsTask());
    }

    public void Pause()
    {
        _isPaused = true;
        _clients.Hold();
        links.Isolate(node);
    }

    public void Resume()
    {
        links.Rejoin(node);
        _isPaused = false;
        _clients.Resume();
    }

    /// <summary>Whether this node sees <paramref name="other"/> as a Raft voter.</summary>
    public bool HasVote(int other) => Part is { } runtime && GroupMembers.HasVote(runtime.Group.Status.Members, new NodeId(other));

    /// <summary>Whether this node sees at least <paramref name="running"/> live nodes and no replica that must catch up.</summary>
    public async Task<bool> IsWholeAsync(int running)
    {
        if (_host is not { } host || Part?.View.State is not { } state)
        {
            return false;
        }

        ClusterDocument cluster = await host.Services.GetRequiredService<Lazy<BrokerServices>>().Value.Status.DescribeAsync();
        int live = cluster.Nodes.Count(static node => node is { IsLive: true, Status: "alive" });

        // With fewer nodes than a topic's factor, its segments stay under-replicated although every node has them.
        bool isSmall = state.Topics.Values.Any(topic => state.SettingsOf(topic).ReplicationFactor > cluster.Nodes.Count);
        bool hasNoBacklog = cluster.Unavailable is null && cluster.Nodes.All(static node => node is { IsLive: true, Backlog: null });
        return live >= running && (cluster.UnderReplicatedSegments == 0 || (isSmall && hasNoBacklog));
    }

    /// <summary>Returns a partition's leader from this node's metadata. Null if the node is down or the partition is unknown.</summary>
    public int? LeaderOf(TopicName topic, int partition) =>
        Part?.View.State.FindTopic(topic)?.Find(new PartitionNumber(partition)) is { } metadata
            ? (int)metadata.Last.Leader.Node.Value
            : null;

    /// <summary>Transfers a partition's leadership to another node.</summary>
    public Task HandOverAsync(TopicName topic, int partition, CancellationToken cancellationToken) =>
        Part is { } runtime && runtime.View.State.FindTopic(topic) is { } found
            ? runtime.HandOverAsync(found.PartitionId(partition), cancellationToken)
            : Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _loggers?.Dispose();
        await _dying;
        await _clients.DisposeAsync();
    }

    public async Task AbortTransactionAsync(string transactionalId)
    {
        if (await _host!.Services.GetRequiredService<Lazy<BrokerServices>>().Value.Transactions.AbortAsync(transactionalId) is { } error)
        {
            throw new InvalidOperationException(error.Message);
        }
    }

    private ClusterNode? Part => _host?.Services.GetRequiredService<ClusterNodeHandle>().Part;
}
