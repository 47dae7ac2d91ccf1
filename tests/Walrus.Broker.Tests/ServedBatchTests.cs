using System.Net;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Broker.Tests.Mirrors;
using Walrus.Broker.Tests.Outages;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using Walrus.Testing;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests;

/// <summary>A Fetch returns only batches that Kafka could have returned for the same producers.</summary>
public sealed class ServedBatchTests
{
    private const int CodecBits = 7;
    private const int Gzip = 1;
    private static readonly string Value = new('x', 100);

    [Fact]
    public async Task Fetch_GzipTransactionAndItsMirror_HaveKafkasMarkersAndNoOtherCodec()
    {
        await using MirrorSites sites = await MirrorSites.StartAsync();
        ProducerConfig config =
            new() { BootstrapServers = sites.Source.Address, TransactionalId = "t", CompressionType = CompressionType.Gzip };
        using (IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build())
        {
            producer.InitTransactions(Wait.Timeout);
            producer.BeginTransaction();
            producer.Produce(Topic, new() { Value = new string('x', 1_000) });
            producer.CommitTransaction(Wait.Timeout);
        }

        await sites.CatchUpAsync();

        foreach ((WalrusBroker broker, int expected) in (ValueTuple<WalrusBroker, int>[])[(sites.Source, Gzip), (sites.Target, 0)])
        {
            using KafkaLine line = await KafkaLine.ConnectAsync(IPEndPoint.Parse(broker.Address));
            foreach (int isolation in (int[])[0, 1])
            {
                JsonArray batches = BatchesOf(await CallAsync(line, "Fetch", 11, $"'isolation':{isolation},{Fetch(0)}"), 0);

                batches.Count.ShouldBe(2);
                (CodecOf(batches[0]!), batches[0]!["crc"]).ShouldBe((expected, null));
                (batches[1]!.Number("base"), batches[1]!["end"]?.ToString(), batches[1]!["marker"]).ShouldBe((1, "commit", null));
            }
        }
    }

    [Fact]
    public async Task Fetch_CompressedBatchThroughEachNode_KeepsItsProducersCodec()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        int leader = await cluster.CreateTopicAsync(replicas: 2);
        await cluster.CallAsync((leader % 3) + 1, "Produce", 9, Produce(index: 0, records: 3, "gzip"));

        foreach (int node in (int[])[1, 2, 3])
        {
            JsonNode batch = BatchesOf(await cluster.CallAsync(node, "Fetch", 11, $"'maxWait':30000,'minBytes':1,{Fetch(1)}"), 0)[0]!;

            (CodecOf(batch), batch.Number("count"), batch["crc"]).ShouldBe((Gzip, 3, null));
            batch.Number("leaderEpoch").ShouldBeGreaterThanOrEqualTo(0);
        }
    }

    /// <summary>The rest of a compressed batch is served uncompressed, and so exceeds a limit that the stored batch keeps to.</summary>
    [Fact]
    public async Task Fetch_DecompressedBatchAboveThePartitionLimit_DoesNotStarveBehindAnotherPartition()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new());
        using KafkaLine line = await KafkaLine.ConnectAsync(IPEndPoint.Parse(broker.Address));
        await CallAsync(line, "CreateTopics", 5, $"'timeout':30000,'topics':[{{'name':'{Topic}','partitions':2,'replicas':1}}]");
        (await CallAsync(line, "Produce", 9, Produce(index: 0, records: 1, "none"))).Error().ShouldBe(KafkaError.None);
        (await CallAsync(line, "Produce", 9, Produce(index: 1, records: 50, "gzip"))).Error().ShouldBe(KafkaError.None);

        const string partitions = "[{'index':0,'offset':0,'maxBytes':500},{'index':1,'offset':1,'maxBytes':500}]";
        JsonNode response = await CallAsync(
            line, "Fetch", 11, $"'maxWait':30000,'minBytes':500,'maxBytes':9999,'topics':[{{'name':'{Topic}','partitions':{partitions}}}]");

        BatchesOf(response, 0).Count.ShouldBe(1);
        BatchesOf(response, 1).ShouldHaveSingleItem()!["records"]!.AsArray().Select(one => one!.Number("offset")).ShouldBe([1, 2, 3, 4]);
    }

    private static string Produce(int index, int records, string codec)
    {
        string values = string.Join(',', Enumerable.Repeat($"{{'v':'{Value}'}}", records));
        return $"'acks':-1,'timeout':30000,{Partition($"'records':{{'codec':'{codec}','records':[{values}]}}", index: index)}";
    }

    private static JsonArray BatchesOf(JsonNode response, int index) =>
        response["topics"]![0]!["partitions"]![index]!["records"]!.AsArray();

    private static long CodecOf(JsonNode batch) => (batch["attributes"]?.GetValue<long>() ?? 0) & CodecBits;
}
