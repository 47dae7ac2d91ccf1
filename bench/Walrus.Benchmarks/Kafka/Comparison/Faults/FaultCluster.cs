using Walrus.Benchmarks.Cluster;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>A cluster of processes whose disks and links can fail.</summary>
internal sealed class FaultCluster : IAsyncDisposable
{
    public const int Partitions = 6;
    private const int Zones = 3;
    private const int BusyThreadsPerCore = 4;

    private readonly PeerRoads _links = new();
    private readonly Dictionary<int, SlowDisk> _disks = [];
    private readonly List<string> _topics = [];
    private BenchCluster? _nodes;
    private volatile bool _isBusy;

    /// <summary>The node that serves the benchmark's own requests. No fault may hit it.</summary>
    private int _observer = 1;

    public string Servers => string.Join(',', Nodes.Nodes.Select(Nodes.Address));

    public NodeProcess Observer => Nodes[_observer];

    public IEnumerable<(int Node, string Text)> Logs => Nodes.Nodes.Select(node => (node, Nodes[node].Log));

    /// <summary>The failovers that the nodes have logged, including those of internal topics.</summary>
    public int Failovers => Logs.Sum(static log => log.Text.AsSpan().Count(" failed over to "));

    private BenchCluster Nodes => _nodes!;

    public async Task StartAsync(FaultScenario scenario, string? program, ComparisonOptions options)
    {
        for (int node = 1; node <= scenario.Nodes; node++)
        {
            _disks[node] = await SlowDisk.CreateAsync();
        }

        _nodes = await BenchCluster.StartAsync(options.Directory, scenario.Nodes, settings =>
        {
            _links.Add(settings.NodeId, settings.RaftPort);
            string[] rack = scenario.HasZones ? ["--rack", ZoneOf(settings.NodeId)] : [];
            return settings with
            {
                Program = program,
                Fsync = options.Fsync,
                Flags = ["--raft-advertise-host", PeerRoads.Host, .. rack],
                Variables = _disks[settings.NodeId].Variables,
            };
        });
    }

    public async Task CreateTopicAsync(string topic)
    {
        await using WalrusClient client = Observer.Connect();
        await client.CreateTopicAsync(topic, Partitions);
        _topics.Add(topic);
    }

    /// <summary>Chooses the node that the fault will hit, and moves the observer out of its zone.</summary>
    public async Task<int> ChooseVictimAsync(bool isMetadataLeader, int? preferred = null)
    {
        int metadataLeader = await GetMetadataLeaderAsync();
        IEnumerable<int> leaders = (await DescribeAsync(_topics[0])).Select(static partition => (int)partition.Segments[^1].Leader);
        int victim = isMetadataLeader
            ? metadataLeader
            : leaders.OrderByDescending(leader => leader == preferred).First(leader => leader != metadataLeader);
        _observer = Nodes.Nodes.First(node => node != metadataLeader && ZoneOf(node) != ZoneOf(victim));
        return victim;
    }

    public async Task<ClusterRaftDocument> GetRaftAsync()
    {
        await using WalrusClient client = Observer.Connect();
        return (await client.ClusterAsync()).Raft;
    }

    /// <summary>Counts how often a partition of the topics has continued on another node.</summary>
    public async Task<int> CountLeaderChangesAsync(IEnumerable<string> topics) =>
        (await Task.WhenAll(topics.Select(DescribeAsync)))
            .SelectMany(static partitions => partitions)
            .SelectMany(static partition => partition.Segments.Zip(partition.Segments.Skip(1)))
            .Count(static pair => pair.First.Leader != pair.Second.Leader);

    public void DelayFlushes(int node, TimeSpan delay) => _disks[node].SetDelay(delay);

    public void DelayLinks(TimeSpan latency) => _links.SetLatency(latency);

    public async Task CutFromMetadataLeaderAsync(int node) => Cut(node, [await GetMetadataLeaderAsync()]);

    /// <summary>Cuts a node's links to the followers of one partition that it leads.</summary>
    public async Task CutFromFollowersAsync(int node)
    {
        DescribedSegmentDocument led =
            (await DescribeAsync(_topics[0])).Select(static partition => partition.Segments[^1]).First(open => open.Leader == node);
        Cut(node, led.Replicas.Select(static replica => (int)replica));
    }

    /// <summary>Kills the nodes in a node's zone. Their links are cut first, so that no closed connection informs the peers.</summary>
    public Task LoseZoneAsync(int node)
    {
        List<int> zone = [.. Nodes.Nodes.Where(other => ZoneOf(other) == ZoneOf(node))];
        zone.ForEach(lost => Cut(lost, Nodes.Nodes));
        return Task.WhenAll(zone.Select(lost => Nodes[lost].KillAsync()));
    }

    public void SaturateProcessors()
    {
        _isBusy = true;
        for (int thread = 0; thread < BusyThreadsPerCore * Environment.ProcessorCount; thread++)
        {
            new Thread(Spin) { IsBackground = true }.Start();
        }

        void Spin()
        {
            while (_isBusy)
            {
                Thread.SpinWait(1_000);
            }
        }
    }

    /// <summary>Ends the faults. A lost zone stays lost.</summary>
    public void Heal()
    {
        _isBusy = false;
        _links.Heal();
        foreach (SlowDisk disk in _disks.Values)
        {
            disk.SetDelay(TimeSpan.Zero);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isBusy = false;
        if (_nodes is not null)
        {
            await _nodes.DisposeAsync();
        }

        await _links.DisposeAsync();
        foreach (SlowDisk disk in _disks.Values)
        {
            disk.Dispose();
        }
    }

    private static string ZoneOf(int node) => $"zone-{node % Zones}";

    private void Cut(int node, IEnumerable<int> peers)
    {
        foreach (int peer in peers.Where(peer => peer != node))
        {
            _links.Cut(node, peer);
            _links.Cut(peer, node);
        }
    }

    private async Task<int> GetMetadataLeaderAsync() =>
        (int?)(await GetRaftAsync()).Leader ?? throw new InvalidOperationException("The cluster has no metadata leader before the fault.");

    private async Task<IReadOnlyList<DescribedPartitionDocument>> DescribeAsync(string topic)
    {
        await using WalrusClient client = Observer.Connect();
        return (await client.DescribeAsync(topic)).Partitions;
    }
}
