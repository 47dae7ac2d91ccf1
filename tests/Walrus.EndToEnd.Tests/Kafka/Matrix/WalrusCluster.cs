using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Protocol;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Three Walrus nodes. Their long failure timeout keeps a busy machine from causing a failover.</summary>
internal sealed class WalrusCluster : IMatrixCluster
{
    private const int Nodes = 3;
    private const int SegmentRecords = 60;

    private TestCluster? _cluster;

    public string Servers => string.Join(',', Enumerable.Range(1, Nodes).Select(Cluster.ClientAddress));

    public string Logs => Cluster.Logs;

    private TestCluster Cluster => _cluster ?? throw new InvalidOperationException("The cluster has not started.");

    public async Task StartAsync()
    {
        _cluster = await TestCluster.StartAsync(
            Nodes, static settings => settings with { Flags = ["--failure-timeout", "6s", "--kafka-rebalance-delay-ms", "0"] });
        await _cluster.StrongAsync();
    }

    public async Task CreateRollingTopicAsync(string topic, int partitions)
    {
        await using WalrusClient client = Connect();
        await client.CreateTopicAsync(topic, partitions, new SettingsPatch { SegmentEntries = new(SegmentRecords) });
    }

    public async Task<bool> HasRolledOverAsync(string topic, int partition)
    {
        await using WalrusClient client = Connect();
        return (await client.StateAsync(topic)).Partitions[partition].CurrentSegment > 2;
    }

    public async Task DrainAsync(int node)
    {
        await using WalrusClient client = Connect();
        await client.DrainNodeAsync(node);
    }

    public async Task UndrainAsync(int node)
    {
        await using WalrusClient client = Connect();
        await client.UndrainNodeAsync(node);
        await Cluster.StrongAsync();
    }

    public Task KillAsync(int node) => Cluster.KillAsync(node);

    public async Task RestartAsync(int node)
    {
        await Cluster.RestartAsync(node);
        await Cluster.StrongAsync();
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;

    private WalrusClient Connect() => Cluster[Cluster.Running[0]].Connect();
}
