using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Outages;

/// <summary>
/// After a leader change, librdkafka can send a batch before it has queued the failed predecessor again. An acknowledgement would make
/// it drop the predecessor. OUT_OF_ORDER_SEQUENCE_NUMBER would make it resend the batches of all partitions under a new epoch.
/// </summary>
public sealed class SkippedBatchTests : IAsyncLifetime
{
    private WalrusCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await WalrusCluster.StartAsync(nodes: 1);
        await _cluster.CreateTopicAsync(replicas: 1);
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Produce_FromLibrdkafkaBeforeItsPredecessor_IsRetriedInOrder(int skipped)
    {
        using KafkaLine line = await ConnectAsync("confluent-kafka-dotnet");
        for (int sequence = 0; sequence < skipped; sequence++)
        {
            (await ProduceAsync(line, sequence)).Error.ShouldBe(KafkaError.None);
        }

        (await ProduceAsync(line, skipped + 1)).Error.ShouldBe(KafkaError.NotEnoughReplicas);

        (await ProduceAsync(line, skipped)).ShouldBe((KafkaError.None, skipped + 1));
        (await ProduceAsync(line, skipped + 1)).ShouldBe((KafkaError.None, skipped + 2));
    }

    [Fact]
    public async Task Produce_FromLibrdkafkaWithALastingGap_GetsKafkasResponseAtTheRetry()
    {
        using KafkaLine line = await ConnectAsync("librdkafka");

        (await ProduceAsync(line, 5)).Error.ShouldBe(KafkaError.NotEnoughReplicas);
        (await ProduceAsync(line, 5)).Error.ShouldBe(KafkaError.None);
        (await ProduceAsync(line, 9)).Error.ShouldBe(KafkaError.NotEnoughReplicas);
        (await ProduceAsync(line, 9)).Error.ShouldBe(KafkaError.OutOfOrderSequence);
    }

    [Fact]
    public async Task Produce_FromAnotherClientWithAGap_GetsKafkasResponseAtOnce()
    {
        using KafkaLine line = await ConnectAsync("apache-kafka-java");

        (await ProduceAsync(line, 5)).Error.ShouldBe(KafkaError.None);
        (await ProduceAsync(line, 9)).Error.ShouldBe(KafkaError.OutOfOrderSequence);
    }

    private static async Task<(KafkaError Error, long Offset)> ProduceAsync(KafkaLine line, int sequence)
    {
        string batch = $"'records':{{'producer':7,'epoch':0,'sequence':{sequence},'records':[{{'v':'x'}}]}}";
        System.Text.Json.Nodes.JsonNode response = await CallAsync(line, "Produce", 9, $"'acks':-1,{Partition(batch)}");
        return (response.Error(), response.FirstPartition().Number("base"));
    }

    private async Task<KafkaLine> ConnectAsync(string software)
    {
        KafkaLine line = await _cluster.ConnectAsync(1);
        (await CallAsync(line, "ApiVersions", 3, $"'software':'{software}','version':'1.0'")).Error().ShouldBe(KafkaError.None);
        return line;
    }
}
