using Confluent.Kafka;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Tiering;

public sealed class TieredTopicTests
{
    [Fact]
    public async Task Records_InEachCodecAndA16MiBBatch_AreReadFromTheDefaultStoreByEveryReaderAfterARestart()
    {
        const long Time = 1_700_000_000_000;
        string large = new('x', 16_000_000);
        CompressionType[] codecs = Enum.GetValues<CompressionType>();
        string[] values = [.. codecs.Select(static codec => string.Concat(Enumerable.Repeat($"{codec}", 100))), large];
        using TempDirectory data = new();
        WalrusBrokerOptions options = new() { DataDirectory = data.Path, MessageBytesMax = 16 << 20 };
        await using (WalrusBroker first = await WalrusBroker.StartAsync(options))
        {
            await using WalrusClient writer = Connect(first.Address);
            await writer.CreateTieredAsync();
            foreach ((int offset, string value) in values.Index())
            {
                ProducerConfig config =
                    new() { BootstrapServers = first.Address, CompressionType = codecs.ElementAtOrDefault(offset),
                        MessageMaxBytes = 17 << 20 };
                using IProducer<string, string> producer = new ProducerBuilder<string, string>(config).Build();
                await producer.ProduceAsync(
                    Topic, new() { Key = "k", Value = value, Timestamp = new(Time + (10 * offset), TimestampType.CreateTime) });
            }

            await writer.UntilRemoteAsync(values.Length);
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(options);
        await using WalrusClient client = Connect(broker.Address);
        await client.WriteAsync("k=local");
        string[] expected = [.. values.Append("local").Select(static (value, offset) => $"{offset}:k={value}")];

        Consume(broker.Address, from: 0).SequenceEqual(expected, StringComparer.Ordinal).ShouldBeTrue();
        (await client.ScanAsync()).SequenceEqual(expected, StringComparer.Ordinal).ShouldBeTrue();
        (await client.GetAsync(Topic)).ShouldNotBeNull().Length.ShouldBe(values[0].Length);
        (await client.TakeBatchAsync(Topic, "group")).ShouldHaveSingleItem().Offset.ShouldBe(0);
        using IConsumer<Ignore, Ignore> consumer =
            new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig { BootstrapServers = broker.Address, GroupId = "times" }).Build();
        Enumerable.Range(0, values.Length + 1).Select(offset => consumer.OffsetsForTimes(
            [new(Topic, 0, new Timestamp(Time + (10 * offset) - 5, TimestampType.CreateTime))], Wait.Timeout)[0].Offset.Value)
            .ShouldBe(Enumerable.Range(0, values.Length + 1).Select(static offset => (long)offset));
    }

    [Fact]
    public async Task Store_AfterCompactionRetentionAndDeletion_HoldsOnlyTheNamedObjects()
    {
        using TestStore store = new();
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { ObjectStore = store });
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTieredAsync();
        await client.WriteAsync("a=1", "b=1", "a=2");
        await client.UntilRemoteAsync(3);
        string[] inputs = store.Segments;

        await client.ConfigureAsync(Topic, Tiered.Patch("cleanup.policy=compact"));
        await client.CompactAsync();
        await client.UntilRemoteAsync(3);
        await Wait.UntilAsync(() => !store.Segments.Intersect(inputs, StringComparer.Ordinal).Any());

        store.Segments.ShouldBe(await client.KeysAsync());
        Consume(broker.Address, from: 0).ShouldBe(["1:b=1", "2:a=2"]);
        await client.ConfigureAsync(Topic, Tiered.Patch("cleanup.policy=delete", "retention.ms=1"));
        await Wait.UntilAsync(() => store.Segments.Length == 0);
        await client.ConfigureAsync(Topic, Tiered.Patch("retention.ms=-1"));
        await client.WriteAsync("c=1");
        await client.UntilRemoteAsync(4);
        await client.DeleteAsync(Topic);
        await Wait.UntilAsync(() => store.Segments.Length == 0);
    }

    [Fact]
    public async Task Cluster_WithADrainedNode_DownloadsNothingAndServesRemoteRecordsFromEveryNode()
    {
        using TestStore store = new();
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(new WalrusBrokerOptions { ObjectStore = store }, nodes: 4);
        await using WalrusClient client = Connect(cluster.AddressOf(1));
        await client.CreateTieredAsync();
        await client.WriteAsync("a=1");
        await client.UntilRemoteAsync(1);
        int verifications = store.Downloads;

        await client.DrainNodeAsync(3);
        await Wait.UntilAsync(async () => await client.ClusterAsync() is { UnderReplicatedSegments: 0, Nodes: [_, _, { Replicas: 0 }, _] });

        store.Downloads.ShouldBe(verifications);
        foreach (int node in new[] { 1, 2, 3 })
        {
            await using WalrusClient reader = Connect(cluster.AddressOf(node));
            (await reader.ScanAsync()).ShouldBe(["0:a=1"]);
        }
    }
}
