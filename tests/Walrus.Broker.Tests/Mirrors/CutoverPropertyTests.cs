using System.Text;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Broker.Tests.Queues;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Programs;
using static Walrus.Broker.Tests.Mirrors.MirrorSites;

namespace Walrus.Broker.Tests.Mirrors;

/// <summary>Compares what every kind of client gets from a source, from its promoted mirror and from its restored backup.</summary>
public sealed class CutoverPropertyTests
{
    private const string Queue = "native";

    private static readonly string[][] Settings =
    [
        ["partitioner=murmur2", "partitioner=crc32", "partitioner=crc32c"],
        ["cleanup.policy=delete", "cleanup.policy=compact,delete min.compaction.lag.ms=86400000"],
        ["retention.bytes=200000", "retention.bytes=-1", "retention.ms=86400000"],
        ["message.timestamp.type=CreateTime", "message.timestamp.type=LogAppendTime"],
        ["segment_entries=25", "segment.bytes=4096", "max.message.bytes=500000"],
    ];

    [Fact]
    public Task Clients_OfAPromotedOrRestoredCopy_ReadWhatTheyReadAtTheSource() => Seeds.RunAsync(Seeds.Count(3, all: 30), async seed =>
    {
        Random random = new(seed);
        using TempDirectory backup = new();
        await using MirrorSites sites = await StartAsync();
        await using WalrusBroker restored = await WalrusBroker.StartAsync(new() { CreateLogsTopic = false });
        string settings = string.Join(' ', Settings.Select(choices => choices[random.Next(choices.Length)]));
        await AdministerAsync(sites.Source, $"topics create {Jobs.Topic} -p 2 {settings}");
        await UseAsync(sites.Source, random);
        if (random.Next(2) == 0)
        {
            await sites.CatchUpAsync();
        }

        await UseAsync(sites.Source, random);
        await AdministerAsync(sites.Source, $"topics delete-records {Jobs.Topic} --partition 0 --before {random.Next(4)}");

        await sites.RunAsync(0, "promote", Jobs.Topic);
        await WalrusCli.RunAsync("backup", backup.Path, "--addr", sites.Source.Address);
        await WalrusCli.RunAsync("restore", backup.Path, "--addr", restored.Address);

        List<string> expected = await ObserveAsync(sites.Source);
        (await ObserveAsync(sites.Target)).ShouldBe(expected, settings);
        (await ObserveAsync(restored)).ShouldBe(expected, settings);
    });

    /// <summary>Writes records, and lets each kind of consumer finish some of them.</summary>
    private static async Task UseAsync(WalrusBroker broker, Random random)
    {
        ProducerConfig config = new() { BootstrapServers = broker.Address, TransactionalId = "writer", LingerMs = 50 };
        config.CompressionType = (CompressionType)random.Next(5);
        using (IProducer<string, string> producer = new ProducerBuilder<string, string>(config).Build())
        {
            producer.InitTransactions(Wait.Timeout);
            foreach (bool commits in (bool[])[true, false, random.Next(2) == 0])
            {
                producer.BeginTransaction();
                for (int index = 0; index < 20; index++)
                {
                    // Uncompressed, these records exceed retention.bytes.
                    string value = $"{random.Next()}{new string('x', config.CompressionType == CompressionType.None ? 0 : 9_000)}";
                    producer.Produce(new TopicPartition(Jobs.Topic, index % 2), new() { Key = $"{random.Next()}", Value = value });
                }

                producer.Flush(Wait.Timeout);
                (commits ? producer.CommitTransaction : (Action<TimeSpan>)producer.AbortTransaction)(Wait.Timeout);
            }
        }

        await using WalrusClient client = Jobs.Connect(broker.Address);
        await client.SetAsync("share.auto.offset.reset=earliest", $"share.delivery.count.limit={random.Next(10, 20)}");
        foreach (Delivery delivery in await client.ReceiveBatchAsync(Jobs.Topic, Queue, random.Next(1, 12), TimeSpan.FromHours(1)))
        {
            await (random.Next(3) == 0 ? delivery.ReleaseAsync() : delivery.AckAsync());
        }

        for (int reads = random.Next(5); reads > 0; reads--)
        {
            await client.GetAsync(Jobs.Topic);
        }

        using ShareLine share = await ShareLine.OpenAsync(broker.Address, member: Guid.NewGuid());
        JsonNode acquired = (await share.FetchAsync(records: 1, waitMs: 30_000))["topics"]![0]!["partitions"]![0]!["acquired"]![0]!;
        await share.AcknowledgeAsync((long)acquired["first"]!, (long)acquired["first"]!, random.Next(2) == 0 ? "1" : "2");
        await share.CallAsync("FindCoordinator", 3, "'key':'billing'");
        JsonNode committed = await share.CallAsync(
            "OffsetCommit", 8, "'group':'billing','generation':-1,'member':'','topics':[{'name':'jobs',"
                + $"'partitions':[{{'index':0,'offset':{random.Next(4, 10)},'metadata':'done {random.Next()}'}}]}}]");
        ((long)committed["topics"]![0]!["partitions"]![0]!["error"]!).ShouldBe(0);
    }

    private static async Task<List<string>> ObserveAsync(WalrusBroker broker)
    {
        await using WalrusClient client = Jobs.Connect(broker.Address);
        using ShareLine line = await ShareLine.OpenAsync(broker.Address);
        List<string> seen =
        [
            .. Read(broker, Jobs.Topic).Select(static record => record.Replace("xxxxxxxxxx", "", StringComparison.Ordinal)),
            $"{await line.CallAsync("OffsetFetch", 5, "'group':'billing','topics':[{'name':'jobs','partitions':[0,1]}]")}",
            string.Join(' ', await client.GetGroupConfigsAsync(Jobs.Group)),
        ];
        foreach (string group in (string[])[Queue, Jobs.Group])
        {
            // Only a queue with configs stores its delivery counts.
            seen.AddRange((await client.ReceiveAsync(Jobs.Topic, group, new() { Visibility = TimeSpan.FromHours(1) }).ToListAsync())
                .Select(one => $"{group} {one.Partition} {one.Offset} {(group == Queue ? 0 : one.Count)}").Order(StringComparer.Ordinal));
        }

        List<string> shared = [];
        while (await client.GetAsync(Jobs.Topic) is { } value)
        {
            shared.Add($"shared {Encoding.UTF8.GetString(value.Span).TrimEnd('x')}");
        }

        seen.AddRange(shared.Order(StringComparer.Ordinal));
        for (byte key = 0; key < 16; key++)
        {
            seen.Add($"key {key} in {(await client.PutAsync(Jobs.Topic, new EntryData("new") { Key = new[] { key } })).Partition}");
        }

        return seen;
    }
}
