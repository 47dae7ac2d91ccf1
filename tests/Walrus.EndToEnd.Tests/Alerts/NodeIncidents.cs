using System.Net.Sockets;
using System.Security.Cryptography;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Network;

namespace Walrus.EndToEnd.Tests.Alerts;

/// <summary>Faults of nodes, disks, certificates and the object store.</summary>
internal static class NodeIncidents
{
    public static Incident NodeDown { get; } = new(
        static cluster => cluster.Nodes.KillAsync(3),
        static cluster => cluster.Nodes.RestartAsync(3),
        new("WalrusNodeDown", "@3 cannot be scraped", "process is running"),
        new("WalrusNodeSilent", "1 nodes are unreachable for their peers", "node 3 .* does not respond.*node remove 3"),
        CopiesMissing("node 3 .* does not respond"));

    public static Incident TwoNodesDown { get; } = new(
        static cluster => cluster.Nodes.KillAsync(2, 3),
        static cluster => cluster.Nodes.RestartAsync(2, 3),
        new("WalrusNoMajority", "No node can reach a majority .*", "node 2 .* No node can be removed(?s:.*)node 3 .* No node can be"),
        new("WalrusNodeNotReady", "@1 is not ready", "503 .*majority") { Labels = "instance=\"@1\"" },
        new("WalrusPartitionsOffline", "# partitions cannot be written", "node 2 .* does not respond")
        {
            Figure = static async cluster => (await cluster.StatusAsync()).Nodes.Sum(static node => node.SegmentsLed),
        });

    public static Incident OnlyReplicaDown { get; } = new(
        static async cluster =>
        {
            await CreateOnThirdNodeAsync(cluster, "single");
            await cluster.Nodes.KillAsync(3);
        },
        static cluster => cluster.Nodes.RestartAsync(3),
        new("WalrusSegmentsUnavailable", "1 segments cannot be read.*", "topic single, partition 0, offsets from 0: start node 3"),
        new("WalrusPartitionsOffline", "1 partitions cannot be written", "node 3 .* does not respond"));

    /// <summary>The topic has one replica, because an intact one would replace the corrupt one before the alert fires.</summary>
    public static Incident CorruptReplica { get; } = new(
        CorruptAsync,
        static cluster => cluster.RunAsync("topics delete fragile"),
        new ExpectedAlert("WalrusCopiesDamaged", "@3 has 1 corrupt replicas", "node 3 .* has 1 corrupt replicas"));

    public static Incident FullDisk { get; } = new(
        FillDiskAsync,
        static cluster =>
        {
            cluster.ThirdVolume.Remount(MonitoredCluster.VolumeSize);
            return Task.CompletedTask;
        },
        new("WalrusDiskFull", "Node 3 has a full disk.*", "node 3 .* has a full disk"),
        new("WalrusDiskNearlyFull", @"@3 has [\d.]+MiB left on its disk", "add disk space"),
        CopiesMissing("node 3 .* has a full disk"));

    public static Incident SlowDisk { get; } = new(
        static cluster => DelayFlushesAsync(cluster, TimeSpan.FromSeconds(1.2)),
        static cluster => DelayFlushesAsync(cluster, TimeSpan.Zero),
        new("WalrusFlushesSlow", @"The p99 flush latency on @2 is [1-4]\.\d+s", "other load on the disk"),
        new("WalrusNodeUnhealthy", "Node 2 is unhealthy: disk_slow", "node 2 .* has a slow disk") { Labels = "cause=\"disk_slow\"" });

    public static Incident TooManyConnections { get; } = new(
        ExceedConnectionLimitAsync,
        static _ => Task.CompletedTask,
        new ExpectedAlert("WalrusConnectionsRefused", "@2 is rejecting connections", "warn: .*--max-connections"));

    /// <summary>The nodes have the CA in files with different paths.</summary>
    public static Incident ExpiringCa { get; } = new(
        static async cluster =>
        {
            using TestAuthority twoDays = new("old-ca");
            await TrustAsync(cluster, twoDays.Pem);
        },
        static cluster => TrustAsync(cluster, ""),
        new ExpectedAlert("WalrusCertificateExpires", "The certificate CN=old-ca expires in 1d 23h .*", "node-2/ca.crt on @2"));

    public static Incident ObjectStoreDown { get; } = new(
        static async cluster =>
        {
            await cluster.RunAsync("topics create archive remote.storage.enable=true segment.ms=1000");

            // Until the cluster has claimed the store, only its leader would fail.
            await cluster.RunAsync("put archive first");
            await Wait.UntilAsync(async () => (await cluster.StatusAsync()).Tier is { Objects: > 0 });
            Directory.Move(cluster.Tier, $"{cluster.Tier}.away");
            await File.WriteAllTextAsync(cluster.Tier, "not a directory");
            await cluster.RunAsync("put archive record");
        },
        static cluster =>
        {
            File.Delete(cluster.Tier);
            Directory.Move($"{cluster.Tier}.away", cluster.Tier);
            return Task.CompletedTask;
        },
        new ExpectedAlert("WalrusTierBehind", "The object store fails, .* on 3 nodes", "tiered storage is stopped"));

    private static ExpectedAlert CopiesMissing(string cause) =>
        new("WalrusCopiesMissing", "# segments are under-replicated", $@"{cause}(?s:.*)\b# of \d+ segments are under-replicated")
        {
            Figure = static async cluster => (await cluster.StatusAsync()).UnderReplicatedSegments,
        };

    private static async Task FillDiskAsync(MonitoredCluster cluster)
    {
        await cluster.RunAsync("topics create filler");
        DriveInfo volume = new(cluster.ThirdVolume.Path);
        long used = volume.TotalSize - volume.TotalFreeSpace;
        cluster.ThirdVolume.Remount($"size={used + (24 << 20)}");

        await using WalrusClient client = cluster.Nodes[1].Connect();
        await Wait.UntilAsync(
            async () =>
            {
                await client.PutAsync("filler", Convert.ToBase64String(RandomNumberGenerator.GetBytes(150_000)));
                return (await client.ClusterAsync()).Nodes[2].Condition == "disk_full";
            },
            "the disk is full",
            () => cluster.Nodes.Logs);
    }

    private static Task DelayFlushesAsync(MonitoredCluster cluster, TimeSpan delay)
    {
        cluster.SecondDisk.SetDelay(delay);
        return Task.CompletedTask;
    }

    /// <summary>Replaces each file atomically, because the nodes read it at any time.</summary>
    private static async Task TrustAsync(MonitoredCluster cluster, string otherCa)
    {
        string own = await File.ReadAllTextAsync(cluster.CaFile);
        foreach (string file in cluster.Nodes.Running.Select(cluster.CaFileOf))
        {
            await File.WriteAllTextAsync($"{file}.new", $"{own}\n{otherCa}");
            File.Move($"{file}.new", file, overwrite: true);
        }
    }

    private static async Task CreateOnThirdNodeAsync(MonitoredCluster cluster, string topic)
    {
        using IAdminClient admin = new AdminClientBuilder(cluster.Site.Kafka).SetLogHandler(static (_, _) => { }).Build();
        await admin.CreateTopicsAsync([new() { Name = topic, NumPartitions = 1, ReplicasAssignments = new() { [0] = [3] } }]);
        await cluster.RunAsync($"put {topic} {Guid.NewGuid()} --retry-for 1m");
    }

    private static async Task CorruptAsync(MonitoredCluster cluster)
    {
        await CreateOnThirdNodeAsync(cluster, "fragile");
        await cluster.RunAsync("topics configure fragile segment_entries=1");
        await using WalrusClient client = cluster.Nodes[1].Connect();
        await Wait.UntilAsync(async () => (await client.DescribeAsync("fragile")).Partitions[0].Segments[0].Status == "sealed");
        string replica = $"__seg.{(await client.DescribeAsync("fragile")).Id}.0.1";

        (await cluster.Nodes.StopAsync(3)).ShouldBe(0, "a clean stop packs the journal");
        StoreFiles files = await StoreFiles.InspectAsync(cluster.Nodes.SettingsOf(3).DataDirectory);
        files.TryFlipBit(replica).ShouldBeTrue();
        cluster.Nodes.Configure(3, static node => node with { Flags = [.. node.Flags, "--scrub-every", "2s"] });
        await cluster.Nodes.RestartAsync(3);
    }

    private static async Task ExceedConnectionLimitAsync(MonitoredCluster cluster)
    {
        TcpClient[] clients = [.. Enumerable.Range(0, MonitoredCluster.ConnectionsMax + 1).Select(static _ => new TcpClient())];
        try
        {
            foreach (TcpClient client in clients)
            {
                await client.ConnectAsync(cluster.Nodes[2].Client);
            }

            await cluster.Nodes[2].FindLogAsync(static line => line.Contains("--max-connections", StringComparison.Ordinal));
        }
        finally
        {
            Array.ForEach(clients, static client => client.Dispose());
        }
    }
}
