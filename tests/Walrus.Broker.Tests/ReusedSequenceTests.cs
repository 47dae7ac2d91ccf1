using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.Kafka;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests;

public sealed class ReusedSequenceTests
{
    private const int Batches = 7;
    private const int BatchRecords = 3;

    [Fact]
    public async Task UsedSequenceNumbers_AfterRolloversAFailoverAndARestart_AreDuplicatesOnlyAsOneOfTheLastFiveBatches()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        int leader = await cluster.CreateTopicAsync();
        for (int batch = 0; batch < Batches; batch++)
        {
            (await ProduceAsync(cluster, leader, batch * BatchRecords, BatchRecords)).Error().ShouldBe(KafkaError.None);
            leader = batch == 3 ? await cluster.MoveLeaderAsync(Topic) : leader;
        }

        await CheckAsync(cluster, leader);
        await CheckAsync(cluster, (leader % 3) + 1);

        leader = await cluster.MoveLeaderAsync(Topic);
        await CheckAsync(cluster, leader);

        cluster.Kill(leader);
        await CheckAsync(cluster, (leader % 3) + 1);

        int[] others = [.. Enumerable.Range(1, 3).Where(node => node != leader)];
        Array.ForEach(others, cluster.Kill);
        await Task.WhenAll(others.Append(leader).Select(node => cluster.RestartAsync(node)));
        await CheckAsync(cluster, leader);
    }

    private static async Task CheckAsync(WalrusCluster cluster, int node)
    {
        for (int batch = Batches - 5; batch < Batches; batch++)
        {
            JsonNode retried = await ProduceAsync(cluster, node, batch * BatchRecords, BatchRecords);
            (retried.Error(), $"{retried.FirstPartition()["base"]}").ShouldBe((KafkaError.None, $"{1 + (batch * BatchRecords)}"));
        }

        // The sixth batch from the end, each end of the last one, two batches in one, and a range across two.
        foreach ((int first, int count) in ((int, int)[])[(3, 3), (18, 1), (19, 2), (15, 6), (7, 3)])
        {
            (await ProduceAsync(cluster, node, first, count)).Error().ShouldBe(KafkaError.OutOfOrderSequence, $"{count} from {first}");
        }
    }

    /// <summary>Returns the first response that a client would not retry.</summary>
    private static async Task<JsonNode> ProduceAsync(WalrusCluster cluster, int node, int first, int count)
    {
        string records = string.Join(',', Enumerable.Repeat("{'v':'x'}", count));
        string batch = Partition($"'records':{{'producer':7,'epoch':0,'sequence':{first},'records':[{records}]}}");
        JsonNode? response = null;
        await UntilAsync(async () => (response = await cluster.CallAsync(node, "Produce", 9, $"'acks':-1,{batch}")).Error()
            is not (KafkaError.NotLeader or KafkaError.NotEnoughReplicas or KafkaError.RequestTimedOut));
        return response!;
    }
}
