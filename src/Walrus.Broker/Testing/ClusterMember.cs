using Microsoft.Extensions.DependencyInjection;
using Walrus.Broker.Configuration;
using Walrus.Broker.Faults;
using Walrus.Broker.Hosting;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Membership;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Broker;

/// <summary>One node of a <see cref="WalrusCluster"/> over all its lives.</summary>
internal sealed class ClusterMember(int node, string directory, LinkSwitch links, InjectedErrors answers, bool hasConsole) : IAsyncDisposable
{
    private ListenAddress? _http = hasConsole ? new ListenAddress("127.0.0.1", 0) : null;
    private readonly RestartableListener _clients = new();
    private volatile NodeHost? _host;
    private NodeFaults _faults = new(node, links, answers);
    private Task _dying = Task.CompletedTask;

    public int Node => node;

    /// <summary>Where clients connect, in all lives.</summary>
    public string Address => _clients.EndPoint.ToString();

    /// <summary>Where other nodes connect, in this life.</summary>
    public string PeerAddress => _host!.Raft.ToString();

    /// <summary>The web console, in all lives; null without one.</summary>
    public Uri? Console => _http is { } http ? new Uri($"http://{http.Host}:{http.Port}") : null;

    public bool IsRunning => _host is not null;

    public bool IsDiskFull
    {
        get => _faults.Disk.IsFull;
        set => _faults.Disk.IsFull = value;
    }

    /// <summary>Begins a life. <paramref name="join"/> is for the first one.</summary>
    public async Task StartAsync(string? join, CancellationToken cancellationToken)
    {
        if (_host is not null)
        {
            throw new InvalidOperationException($"Node {node} runs.");
        }

        await _dying; // It has the directory for as long as that takes.
        _faults = new NodeFaults(node, links, answers);
        links.Rejoin(node);
        WalrusBrokerOptions options = new() { NodeId = node, Join = join };
        NodeHost host = await NodeHost.StartAsync(
            options.ToNodeOptions(directory) with { Faults = _faults, Http = _http, ClientAdvertised = new PeerAddress(_clients.EndPoint.Address.ToString(), _clients.EndPoint.Port) },
            TimeProvider.System,
            cancellationToken);
        _host = host;
        _http = host.Http is { } http ? new ListenAddress("127.0.0.1", http.Port) : null;
        _clients.Open(host.Client);
    }

    /// <summary>Cuts it off first, so that nothing of its old life is written or answered, and lets it find out.</summary>
    public void Kill()
    {
        if (_host is not { } host)
        {
            return;
        }

        _host = null;
        _clients.Close();
        links.Isolate(node);
        _faults.Disk.CutOff();
        _dying = Task.Run(() => host.DisposeAsync(isDead: true).AsTask());
    }

    public void Pause()
    {
        _clients.Hold();
        links.Isolate(node);
    }

    public void Resume()
    {
        links.Rejoin(node);
        _clients.Resume();
    }

    /// <summary>Whether a node votes, as this one knows it.</summary>
    public bool HasVote(int other) => Part is { } part && GroupMembers.HasVote(part.Group.Status.Members, new NodeId(other));

    /// <summary>Whether all of so many nodes answer, and every segment has all its copies on them, as far as this node can tell.</summary>
    public async Task<bool> IsWholeAsync(int running) =>
        _host is { } host
        && await host.Services.GetRequiredService<Lazy<BrokerServices>>().Value.Status.DescribeAsync() is { UnderReplicatedSegments: 0 } cluster
        && cluster.Nodes.Count(static node => node is { IsLive: true, Status: "alive" }) >= running;

    /// <summary>The leader of a partition, as this node knows it; null when it does not run, or does not know.</summary>
    public int? LeaderOf(TopicName topic, int partition) =>
        Part?.View.State.FindTopic(topic)?.Find(new PartitionNumber(partition)) is { } chain ? (int)chain.Last.Leader.Node.Value : null;

    /// <summary>Has another node lead a partition.</summary>
    public Task HandOverAsync(TopicName topic, int partition, CancellationToken cancellationToken) =>
        Part is { } part && part.View.State.FindTopic(topic) is { } found ? part.HandOverAsync(found.PartitionId(partition), cancellationToken) : Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _dying;
        await _clients.DisposeAsync();
    }

    private ClusterNode? Part => _host?.Services.GetRequiredService<ClusterNodeHandle>().Part;
}
