using System.IO.Compression;
using Walrus.Broker.Configuration;
using Walrus.Broker.Telemetry;
using Walrus.Client;
using Walrus.Node.Tests.Access;
using Walrus.Testing;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Node.Tests.Hosting;

public sealed class DiagnosticsTests
{
    private const long GiB = 1L << 30;

    [Fact]
    public async Task Diagnose_WithPlantedSecretsAndANodeDown_HasTheReachableNodesAndNoSecret()
    {
        using TempDirectory folder = new();
        await File.WriteAllTextAsync(folder.File("key"), "planted-key");
        NodeSettings settings = NodeSettings.SmallJournal(folder.File("1")) with
        {
            AdminPassword = "planted-password",
            Flags =
            [
                "--token-issuer", $"http://shop:planted-url@127.0.0.1:{FreePorts.Next()}/", "--console-client-id", "console",
                "--console-client-secret-file", folder.File("key"),
            ],
        };
        await using NodeProcess first = await NodeProcess.StartAsync(settings);
        await using NodeProcess second = await JoinAsync(2);
        await using NodeProcess third = await JoinAsync(3);
        await using WalrusClient admin = first.Connect();
        await admin.CreateTopicAsync("orders");
        await admin.PutAsync("orders", new EntryData("planted-value") { Key = "planted-record-key"u8.ToArray() });
        await admin.TakeBatchAsync("orders", "billing");
        await Wait.UntilAsync(async () => (await admin.ClusterAsync()).Raft.Voters.Count == 3);
        await third.StopAsync();

        await WalrusCli.RunAsync("cluster", "diagnose", folder.File("a.zip"), "--addr", $"walrus://admin:planted-password@{first.Client}");

        await ZipFile.ExtractToDirectoryAsync(folder.File("a.zip"), folder.File("zip"));
        Read("summary.txt").ShouldContain("node-3 is missing");
        Read("groups.json").ShouldContain("billing");
        Read("node-2/settings.txt").ShouldMention("--node-id 2", "--token-audience walrus (default)");
        Read("node-2/events.txt").ShouldContain("orders created");
        Read("node-2/metrics.txt").ShouldContain("walrus_state_used");
        string.Concat(Directory.GetFiles(folder.File("zip"), "*", SearchOption.AllDirectories).Select(Read)).ShouldNotContain("planted");

        string Read(string name) => File.ReadAllText(Path.Combine(folder.File("zip"), name));

        Task<NodeProcess> JoinAsync(int id) =>
            NodeProcess.StartAsync(settings with { DataDirectory = folder.File($"{id}"), NodeId = id, Join = $"{first.Raft}" });
    }

    [Fact]
    public async Task ClusterStatus_WithAFillingStateBudget_WarnsBeforeARequestIsRejected()
    {
        await using NodeFixture node = await NodeFixture.StartAsync(new NodeOptions { StateMemoryBytes = 8 << 20 });
        await using WalrusClient client = node.ClientOf(ClientSecurity.None);

        for (int topic = 0; (await client.ClusterAsync()).Warnings is null; topic++)
        {
            await client.CreateTopicAsync($"topic-{topic}", partitions: 4);
        }

        (await client.ClusterAsync()).Warnings!.Single().ShouldMention("node 1", "state budget for topics", "--state-memory-bytes");
    }

    [Theory]
    [InlineData(1_000, true, "full disk in about 15 h at its current rate: in 40 min, these topics grew: clicks by 40,960 MiB;")]
    [InlineData(1_000, false, "no topic has grown")]
    [InlineData(2_000, true, null)]
    public void DiskForecast_OfSteadyGrowth_WarnsADayAhead(long freeGiB, bool topicGrows, string? expected)
    {
        DiskForecast forecast = new();

        string? warning = Enumerable.Range(0, 101).Select(minute => forecast.Add(
            TimeSpan.FromMinutes(minute),
            ((freeGiB - minute) * GiB) + (1 << 20),
            () => new() { ["archive"] = 500 * GiB, ["clicks"] = topicGrows ? minute * GiB : 0 })).ToList()[^1];

        (warning ?? "none").ShouldContain(expected ?? "none");
    }

    [Fact]
    public void DiskForecast_OfOneLargeWrite_NeverWarns()
    {
        DiskForecast forecast = new();

        Enumerable.Range(0, 100).Select(minute => forecast.Add(TimeSpan.FromMinutes(minute), (minute < 10 ? 100 : 20) * GiB, () => []))
            .ShouldAllBe(warning => warning == null);
    }

    [Fact]
    public void LatencyQuantile_OfRandomDurations_IsAtMostAQuarterTooHigh()
    {
        Random random = new(1);
        for (int run = 0; run < 1_000; run++)
        {
            (LatencyBuckets buckets, int microseconds) = (new(), (int)Math.Pow(2, 2 + (random.NextDouble() * 23)));
            Array.ForEach([TimeSpan.Zero, TimeSpan.FromMicroseconds(microseconds), TimeSpan.MaxValue], buckets.Add);

            (LatencyBuckets.QuantileOf(buckets.Snapshot(), 0.5)!.Value * 1_000 / microseconds).ShouldBeInRange(1, 1.251);
        }
    }
}
