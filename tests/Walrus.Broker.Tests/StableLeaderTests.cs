using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests;

public sealed class StableLeaderTests
{
    private const int SegmentRecords = 5;

    /// <summary>The topics share one test, because a node checks for full segments only every 10 s.</summary>
    [Fact]
    public async Task FullSegment_MovesTheLeaderAndRaisesItsEpoch_OnlyWithoutKafkaClients()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        string[] topics = ["native", "fetched", "plain", "idempotent", "forwarded"];
        Dictionary<string, int> leaders = [];
        foreach (string topic in topics)
        {
            await client.CreateTopicAsync(topic, settings: new SettingsPatch { SegmentEntries = new(SegmentRecords) });
            await Task.WhenAll(Enumerable.Range(1, cluster.Nodes).Select(node => cluster.CommandAsync(node, $"STATE {topic}")));
            leaders[topic] = await cluster.LeaderOfAsync(topic);
        }

        const string Plain = "'records':{'records':[{'v':'x'}]}";
        const string Idempotent = "'records':{'producer':7,'epoch':0,'sequence':0,'records':[{'v':'x'}]}";
        JsonNode[] responses = await Task.WhenAll(
            cluster.CallAsync(leaders["fetched"], "Fetch", 12, Partition("'offset':0", "fetched")),
            cluster.CallAsync(leaders["plain"], "Produce", 9, $"'acks':-1,{Partition(Plain, "plain")}"),
            cluster.CallAsync(leaders["idempotent"], "Produce", 9, $"'acks':-1,{Partition(Idempotent, "idempotent")}"),
            cluster.CallAsync((leaders["forwarded"] % 3) + 1, "Produce", 9, $"'acks':-1,{Partition(Idempotent, "forwarded")}"));
        responses.ShouldAllBe(response => response.Error() == KafkaError.None);

        await Task.WhenAll(
            topics.SelectMany(topic => Enumerable.Range(0, SegmentRecords).Select(_ => client.PutAsync(topic, "x").AsTask())));

        foreach (string topic in topics)
        {
            await UntilAsync(async () => (await client.StateAsync(topic)).Partitions[0].CurrentSegment > 1);
            JsonNode partition = (await cluster.CallAsync(1, "Metadata", 9, $"'topics':[{{'name':'{topic}'}}]")).FirstPartition();
            (partition.Number("leader") != leaders[topic], partition.Number("leaderEpoch"))
                .ShouldBe(topic == "native" ? (true, 1) : (false, 0), topic);
        }
    }
}
