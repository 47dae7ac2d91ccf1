using System.Diagnostics;
using System.Globalization;
using Walrus.Client;
using Walrus.Testing.Assertions;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Cluster;

/// <summary>
/// Nodes 1 to n of one cluster, each a process of this build with a store of its own below one directory, every append durable. Disposing
/// kills them.
/// </summary>
internal sealed class BenchCluster : IAsyncDisposable
{
    private const int VotersMax = 5;
    private readonly Dictionary<int, NodeProcess> _nodes = [];
    private readonly Dictionary<int, NodeSettings> _settings = [];

    private BenchCluster()
    {
    }

    /// <summary>The numbers of the nodes, running or not.</summary>
    public IReadOnlyList<int> Nodes => [.. _settings.Keys.Order()];

    /// <summary>A running node.</summary>
    public NodeProcess this[int node] => _nodes[node];

    /// <summary>What all nodes have used since their start; all must run.</summary>
    public TimeSpan ProcessorTime => _nodes.Values.Aggregate(TimeSpan.Zero, static (sum, node) =>
    {
        using Process process = Process.GetProcessById(node.Id);
        return sum + process.TotalProcessorTime;
    });

    /// <summary>Starts the nodes; up to five vote when this returns.</summary>
    public static async Task<BenchCluster> StartAsync(string directory, int count, Func<NodeSettings, NodeSettings>? configure = null)
    {
        BenchCluster cluster = new();
        try
        {
            await cluster.FormAsync(directory, count, configure);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a node that does not run; it is ready when this returns.</summary>
    public async Task StartAsync(int node) => _nodes[node] = await NodeProcess.StartAsync(_settings[node]);

    /// <summary>SIGKILL; the node is gone when this returns.</summary>
    public async Task KillAsync(int node)
    {
        await _nodes[node].KillAsync();
        await _nodes[node].DisposeAsync();
    }

    /// <summary>Asks a node to end, and waits until it has.</summary>
    public async Task StopAsync(int node)
    {
        _ = await _nodes[node].StopAsync();
        await _nodes[node].DisposeAsync();
    }

    /// <summary>Where a node is for clients, running or not.</summary>
    public string Address(int node) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_settings[node].ClientPort}");

    /// <summary>Who leads a topic's open segment, as any living node says.</summary>
    public async Task<int> LeaderAsync(string topic, int asked)
    {
        await using WalrusClient client = this[asked].Connect();
        return (int)(await client.StateAsync(topic)).LeaderNode;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (NodeProcess node in _nodes.Values)
        {
            await node.DisposeAsync();
        }
    }

    private async Task FormAsync(string directory, int count, Func<NodeSettings, NodeSettings>? configure)
    {
        for (int node = 1; node <= count; node++)
        {
            NodeSettings settings = new(Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"node-{node}")))
            {
                NodeId = node,
                ClientPort = FreePorts.Next(),
                RaftPort = FreePorts.Next(),
                Join = node == 1 ? null : this[1].Raft.ToString(),
            };
            _settings[node] = configure?.Invoke(settings) ?? settings;
            await StartAsync(node);
        }

        await using WalrusClient client = this[1].Connect();
        await Wait.UntilAsync(
            async () => (await client.MetricsAsync()).VoterConfigs is [{ } voters] && voters.Count >= Math.Min(count, VotersMax));
    }
}
