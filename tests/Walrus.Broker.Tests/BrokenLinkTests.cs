using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Broker.Tests;

public sealed class BrokenLinkTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task MoveLeader_ToAnotherNode_KeepsTheOldLeaderAsAFollower(int nodes)
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: nodes);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.ConnectionString });
        await client.CreateTopicAsync("orders");
        await client.PutAsync("orders", "record");
        int before = await cluster.LeaderOfAsync("orders");

        await cluster.MoveLeaderAsync("orders").Soon();

        DescribedSegmentDocument? moved = null;
        await Wait.UntilAsync(async () =>
            (moved = (await client.DescribeAsync("orders")).Partitions[0].Segments.FirstOrDefault(segment => segment.Leader != before))
                is not null);
        moved!.Replicas.ShouldContain(before);
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task IdempotentProducer_WhenTheTwoReplicasLoseTheirLink_ContinuesOnOtherNodes()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        await client.CreateTopicAsync("orders", partitions: 6, new SettingsPatch { ReplicationFactor = new(2) });
        IReadOnlyList<DescribedPartitionDocument> partitions = (await client.DescribeAsync("orders")).Partitions;
        partitions.ShouldContain(partition => !partition.Segments[0].Replicas.Contains(1));
        ProducerConfig config = new() { BootstrapServers = cluster.BootstrapServers, EnableIdempotence = true };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();

        cluster.CutLink(2, 3);

        DeliveryResult<Null, string>[] results = await Task.WhenAll(Enumerable.Range(0, partitions.Count).Select(partition =>
            producer.ProduceAsync(new TopicPartition("orders", partition), new Message<Null, string> { Value = "record" }))).Soon();
        results.ShouldAllBe(result => result.Offset.Value == 0);
    }
}
