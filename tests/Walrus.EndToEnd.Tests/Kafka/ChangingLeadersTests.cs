using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>
/// An idempotent producer and a group, while segments roll over and nodes go and come: no entry is lost or stored twice, no consumer is set
/// back, and the group loses no member. How long clients wait is measured by the benchmarks kafka-rollovers, kafka-kills and
/// kafka-restarts.
/// </summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class ChangingLeadersTests(ITestOutputHelper output)
{
    private const string Topic = "traffic";
    private const string KafkaJs = "kafkajs";
    private const int SegmentEntries = 10;
    private const int Drains = 10;

    /// <summary>A round with kafkajs takes about half a minute, so 100 rounds would exceed the timeout of a test.</summary>
    private const int KafkaJsKillsMax = 15;

    public static TheoryData<string> Clients => ["Confluent.Kafka", KafkaJs];

    [Theory]
    [MemberData(nameof(Clients))]
    public Task Traffic_WhileLeadersAreKilled_LosesAndRepeatsNothing(string client) => RunAsync(client, async (cluster, traffic) =>
    {
        int kills = client == KafkaJs ? Math.Min(ClusterSizes.LeaderKills, KafkaJsKillsMax) : ClusterSizes.LeaderKills;
        for (int kill = 0; kill < kills; kill++)
        {
            int leader = await LeaderAsync(cluster);
            await cluster.KillAsync(leader);
            await ComeBackAsync(cluster, traffic, leader);
        }
    });

    [Theory]
    [MemberData(nameof(Clients))]
    public Task Traffic_WhileLeadersAreDrained_LosesAndRepeatsNothing(string client) => RunAsync(client, async (cluster, traffic) =>
    {
        for (int drain = 0; drain < Drains; drain++)
        {
            await cluster.MoveLeaderAsync(Topic);
            await traffic.FlowAsync(SegmentEntries);
        }
    });

    [Theory]
    [MemberData(nameof(Clients))]
    public Task Traffic_InARollingRestart_KeepsItsMembers(string client) => RunAsync(client, async (cluster, traffic) =>
    {
        foreach (int node in cluster.Running)
        {
            (await cluster.StopAsync(node)).ShouldBe(0);
            await ComeBackAsync(cluster, traffic, node);
        }

        traffic.Ledger.Figures.Departures.ShouldBe(0, traffic.Log);
    });

    private static async Task<int> LeaderAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        return (int)(await client.StateAsync(Topic)).LeaderNode;
    }

    private static async Task ComeBackAsync(TestCluster cluster, KafkaTraffic traffic, int node)
    {
        await traffic.FlowAsync(SegmentEntries);
        await cluster.RestartAsync(node);
        await cluster.StrongAsync();
        await traffic.FlowAsync(SegmentEntries);
    }

    private async Task RunAsync(string client, Func<TestCluster, KafkaTraffic, Task> disturb)
    {
        Skip.IfMissing(client == KafkaJs ? InstalledClients.KafkaJsMissing : null);
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings => settings with { SegmentEntries = SegmentEntries });
        await using (WalrusClient admin = cluster[1].Connect())
        {
            await cluster.RegisterAsync(admin, Topic, KafkaTraffic.Partitions);
        }

        string servers = string.Join(',', cluster.Running.Select(cluster.ClientAddress));
        await using KafkaTraffic traffic = client == KafkaJs ? new KafkaJsTraffic(servers, Topic) : new ConfluentTraffic(servers, Topic);
        await traffic.FlowAsync(SegmentEntries);
        await cluster.StrongAsync();
        traffic.Ledger.BeginMeasuring();
        await disturb(cluster, traffic);
        await traffic.FinishAsync();
        output.WriteLine($"{traffic.Ledger.Figures}");
        traffic.Ledger.Faults.ShouldBeEmpty($"{traffic.Log}\n{cluster.Logs}");
    }
}
