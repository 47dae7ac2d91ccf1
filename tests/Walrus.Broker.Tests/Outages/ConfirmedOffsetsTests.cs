using System.Text.Json.Nodes;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Outages;

/// <summary>Offsets in responses never make a consumer skip or repeat records.</summary>
public sealed class ConfirmedOffsetsTests
{
    [Fact]
    public async Task Fetch_AfterAnAcksOneRecord_IsInRangeUpToTheLogEnd()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        using KafkaLine line = await cluster.ConnectAsync(await cluster.CreateTopicAsync());

        for (int end = 2; end <= 100; end++)
        {
            await line.SendAsync("Produce", 9, Fields(Produce(acks: 1)));
            await line.SendAsync("Fetch", 11, Fields(Fetch(end)));
            (await line.ReceiveAsync()).Error().ShouldBe(KafkaError.None);
            (await line.ReceiveAsync()).Error().ShouldBe(KafkaError.None);
        }

        await line.SendAsync("Fetch", 11, Fields(Fetch(101)));
        (await line.ReceiveAsync()).Error().ShouldBe(KafkaError.OffsetOutOfRange);
    }

    [Fact]
    public async Task Fetch_WithADivergingEpoch_ReportsTheCurrentHighWatermark()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        await cluster.CreateTopicAsync();
        int leader = await cluster.MoveLeaderAsync(Topic);
        await cluster.CallAsync(leader, "Produce", 9, Produce(acks: -1));

        JsonNode response = await cluster.CallAsync(leader, "Fetch", 12, Partition("'offset':2,'lastEpoch':0"));

        response.FirstPartition().Number("highWatermark").ShouldBe(2);
    }

    [Fact]
    public async Task ListOffsets_WithARepeatedPartition_RejectsOnlyThatPartition()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 1);
        await cluster.CallAsync(1, "CreateTopics", 5, $"'timeout':30000,'topics':[{{'name':'{Topic}','partitions':3,'replicas':1}}]");
        const string First = "{'name':'orders','partitions':[{'index':0,'time':-1},{'index':0,'time':-2},{'index':1,'time':-1}]}";
        const string Second = "{'name':'orders','partitions':[{'index':1,'time':-1},{'index':2,'time':-1}]}";

        JsonNode response = await cluster.CallAsync(1, "ListOffsets", 7, $"'topics':[{First},{Second}]");

        JsonArray partitions = response["topics"]!.AsArray().ShouldHaveSingleItem()!["partitions"]!.AsArray();
        partitions.OrderBy(static partition => partition!.Number("index")).Select(static partition => partition!.Error())
            .ShouldBe([KafkaError.InvalidRequest, KafkaError.InvalidRequest, KafkaError.None]);
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task SearchByTime_WhileASealedSegmentIsUnreachable_FailsInsteadOfSkippingIt()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        int first = await cluster.CreateTopicAsync(replicas: 1);
        int second = await cluster.MoveLeaderAsync(Topic);
        await cluster.CallAsync(second, "Produce", 9, Produce(acks: -1));
        (await cluster.CallAsync(second, "ListOffsets", 7, Partition("'time':1"))).FirstPartition().Number("offset").ShouldBe(0);

        cluster.Kill(first);

        (await cluster.CallAsync(second, "ListOffsets", 7, Partition("'time':1"))).Error().ShouldBe(KafkaError.NotLeader);
        (await cluster.CallAsync(second, "ListOffsets", 7, Partition("'time':-3"))).Error().ShouldBe(KafkaError.NotLeader);
    }

    [Fact]
    public async Task Partition_WithItsOnlyReplicaOnACutOffNode_IsStillServedThere()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        int leader = await cluster.CreateTopicAsync(replicas: 1);

        await cluster.IsolateAsync(leader);

        (await cluster.CallAsync(leader, "Metadata", 9, TopicOnly)).FirstPartition().Number("leader").ShouldBe(leader);
        (await cluster.CallAsync(leader, "Produce", 9, Produce(acks: -1))).Error().ShouldBe(KafkaError.None);
        (await cluster.CallAsync(leader, "Fetch", 11, Fetch(0))).FirstPartition().Number("highWatermark").ShouldBe(2);
    }
}
