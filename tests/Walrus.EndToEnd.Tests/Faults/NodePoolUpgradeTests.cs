using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kubernetes;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Faults;

/// <summary>Replaces every machine and its disk, as fast as the chart's readiness probe and disruption budget allow.</summary>
public sealed class NodePoolUpgradeTests
{
    private const string Topic = "events";
    private const string Archive = "archive";

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public Task ReplacingEveryDisk_OfThreeNodesUnderTraffic_KeepsEveryAcknowledgedRecord() => ReplaceEveryDiskAsync(3);

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public Task ReplacingEveryDisk_OfFiveNodesUnderTraffic_KeepsEveryAcknowledgedRecord() => ReplaceEveryDiskAsync(5);

    [Fact]
    public async Task Probe_AfterAPlainRestart_PassesOnlyWithWhatTheNodeMissed()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, static settings => settings with { Flags = ["--repair-rate", "1048576"] });
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, Archive, 3);
        string replicaPrefix = $"__seg.{(await client.DescribeAsync(Archive)).Id}.";
        await ChartProbe.WaitForBudgetAsync(cluster);
        await cluster.StopAsync(3);
        await using Writing archive = Writing.Start(cluster, Archive, [[1]], bytes: 50_000, partitions: 3);
        await archive.MoreAsync(120);
        await archive.StopAsync();
        (await ChartProbe.FindUnreadyAsync(cluster)).ShouldBeNull();

        await cluster.RestartAsync(3);
        await ChartProbe.WaitForBudgetAsync(cluster);

        await cluster.KillAsync(1, 2, 3);
        StoreFiles store = await StoreFiles.InspectAsync(cluster.SettingsOf(3).DataDirectory);
        store.EntriesOfTopics(replicaPrefix).ShouldBe(archive.Ledgers[0].Acknowledged);
    }

    [Fact]
    public async Task StatusAndProbe_AfterTheOnlyReplicaIsLost_NameTheOffsetsAndBlockNoDrain()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using WalrusClient client = cluster[1].Connect();
        await CreateArchiveAsync(cluster, 1, "replication_factor=1");
        await using Writing archive = Writing.Start(cluster, Archive, [[1]]);
        await archive.MoreAsync(30);
        await archive.StopAsync();

        DescriptionDocument topic = await client.DescribeAsync(Archive);
        long holder = topic.Partitions[0].Segments.First(static segment => segment.Count != 0).Replicas.Single();
        await cluster.StopAsync((int)holder);
        await cluster.ReplaceDiskAsync((int)holder);
        await ChartProbe.WaitForBudgetAsync(cluster);

        await using WalrusClient restarted = cluster[(int)holder].Connect();
        await Wait.UntilAsync(
            async () => await restarted.ClusterAsync() is { UnderReplicatedSegments: 1, Repair: null, Unavailable.Segments: 1 },
            "only the lost segment lacks replicas, and no repair waits",
            () => cluster.Logs);
        string faults = await WalrusCli.FailAsync("--addr", cluster.ClientAddress(1), "cluster", "status");
        faults.ShouldMention("no running node has", "troubleshooting.md", $"topic {Archive}, partition 0, offsets 0 to", "lost");
    }

    private static async Task ReplaceEveryDiskAsync(int count)
    {
        int[] nodes = [.. Enumerable.Range(1, count)];
        await using TestCluster cluster = await TestCluster.StartAsync(
            count, static settings => settings with { SegmentEntries = 500, Flags = ["--repair-rate", "1048576"] });
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, 3);
        }

        // Each node needs 20 s to copy its sealed segments of this topic back, which is several times as long as a replacement takes.
        await CreateArchiveAsync(cluster, count, "segment_entries=10");
        await using Writing archive = Writing.Start(cluster, Archive, [[1]], bytes: 50_000, partitions: count);
        await archive.MoreAsync(140 * count);
        await archive.StopAsync();
        await using Writing traffic = Writing.Start(cluster, Topic, [nodes], bytes: 20, partitions: 3);
        await traffic.MoreAsync(20);

        foreach (int node in nodes)
        {
            await ChartProbe.WaitForBudgetAsync(cluster);
            await cluster.StopAsync(node);
            await cluster.ReplaceDiskAsync(node);
        }

        await ChartProbe.WaitForBudgetAsync(cluster);
        await traffic.MoreAsync(20);
        await traffic.StopAsync();
        await using (WalrusClient client = cluster[1].Connect())
        {
            ClusterDocument status = await client.ClusterAsync();
            (status.Unavailable?.Ranges ?? []).ShouldBeEmpty();
        }

        await archive.VerifyAsync();
        await traffic.VerifyAsync();
    }

    private static Task<string> CreateArchiveAsync(TestCluster cluster, int partitions, string setting) =>
        WalrusCli.RunAsync("--addr", cluster.ClientAddress(1), "topics", "create", Archive, setting, "--partitions", $"{partitions}");
}
