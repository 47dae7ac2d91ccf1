using System.Buffers;
using System.Net;
using System.Text;
using Confluent.Kafka;
using Walrus.Broker.Tests.Mirrors;
using Walrus.Broker.Tests.Tools;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Broker.Tests;

/// <summary>A new topic stores its partitioner. An older one, and any copy of it, keeps each producer's hash.</summary>
public sealed class NewTopicPartitionerTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 12).Select(static number => $"customer-{number}")];

    [Fact]
    public async Task Keys_OfEveryProducerInANewTopic_GoToOnePartitionEach()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await using WalrusConnection typed = new(bench.Cluster.BootstrapServers);
        await using WalrusProducer untyped =
            new(new WalrusProducerOptions { Servers = [ServerAddress.Parse(bench.Cluster.AddressOf(1))] });
        using HttpClient http = new() { BaseAddress = new Uri(bench.Cluster.SchemaRegistryUrl.Split(',')[0]) };
        using IProducer<string, string> kafka =
            new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = bench.Cluster.BootstrapServers }).Build();
        await bench.Client.RegisterAsync("orders", partitions: 6);

        (await bench.CliAsync("produce orders -K :", string.Concat(Keys.Select(static key => $"{key}:cli\n")))).ShouldNotContain("warning");
        foreach (string key in Keys)
        {
            EntryData entry = new("native") { Key = Encoding.UTF8.GetBytes(key) };
            using StringContent json = new($$"""{"key":"{{key}}","value":"http"}""", Encoding.UTF8, "application/json");
            await typed.Producer.ProduceAsync("orders", key, "typed");
            await untyped.PutAsync("orders", entry);
            await bench.Client.PutAsync("orders", entry);
            await bench.Kit.SeedAsync("orders", new WalrusRecord(key, "seeded"));
            await kafka.ProduceAsync("orders", new() { Key = key, Value = "kafka" });
            (await http.PostAsync(new Uri("/api/v1/topics/orders/entries", UriKind.Relative), json)).EnsureSuccessStatusCode();
        }

        IReadOnlyList<WalrusRecord> records = await bench.Kit.WaitForRecordsAsync("orders", count: 7 * Keys.Length);
        records.DistinctBy(static record => (record.Key, record.Partition)).Count().ShouldBe(Keys.Length);
    }

    [Fact]
    public async Task Topic_CreatedInAnyWay_KeepsItsPartitionerWhenTheDefaultChanges()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = [new("initial")] });
        await using WalrusClient client = Queues.Jobs.Connect(broker.Address);
        using IProducer<string?, string?> kafka = MirrorSites.Producer(broker);
        await kafka.ProduceAsync("automatic", new() { Value = "" });
        await MirrorSites.AdministerAsync(
            broker,
            """
            register registered
            topics create reset partitioner=murmur2
            topics configure reset partitioner=default
            groups create-queue jobs workers
            cluster defaults partitioner=murmur2
            topics create java
            cluster defaults partitioner=default
            """);

        foreach (string topic in (string[])["logs", "initial", "automatic", "registered", "reset", "jobs"])
        {
            (await client.DescribeAsync(topic)).OwnSettings.Partitioner.ShouldBe("crc32", topic);
        }

        (await client.DescribeAsync("java")).OwnSettings.Partitioner.ShouldBe("murmur2");
        SettingsPatch withoutEffect = new() { Partitioner = new(Partitioner.Crc32C) };
        (await Should.ThrowAsync<ServerErrorException>(() => client.SetDefaultsAsync(withoutEffect))).Message.ShouldContain("each topic");
    }

    [Fact]
    public async Task OlderTopic_WithoutAPartitioner_KeepsEachProducersHash()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusConnection walrus = new(broker.Address);
        await OlderTopic.CreateAsync(broker.Address, "older");
        await walrus.Admin.ConfigureAsync("older", new SettingsPatch().WithConfig("retention.ms", "-1"));

        foreach (string key in Keys)
        {
            byte[] bytes = Encoding.UTF8.GetBytes(key);
            RecordPosition typed = await walrus.Producer.ProduceAsync("older", key, "typed");
            ProducedEntry? native = await walrus.Admin.PutAsync("older", new EntryData("native") { Key = bytes });

            typed.Partition.ShouldBe((int)(Partitioners.Hash(Partitioner.Crc32, bytes) % 3));
            native!.Value.Partition.ShouldBe((int)(Partitioners.Hash(Partitioner.Crc32C, bytes) % 3));
        }

        (await WalrusCli.NotesAsync("put", "older", "v", "-k", "a", "--addr", broker.Address)).ShouldContain("crc32 for librdkafka");
        (await WalrusCli.NotesAsync("cluster", "defaults", "partitioner=murmur2", "--addr", broker.Address)).ShouldContain("existing keys");
    }

    [Fact]
    public async Task Topics_RestoredOrMirrored_HaveThePartitionersOfTheirOriginals()
    {
        using TempDirectory backup = new();
        await using MirrorSites sites = await MirrorSites.StartAsync();
        await using WalrusBroker restored = await WalrusBroker.StartAsync();
        await OlderTopic.CreateAsync(sites.Source.Address, "older");
        await MirrorSites.AdministerAsync(sites.Source, "topics create pinned -p 3 partitioner=crc32c");

        await sites.CatchUpAsync();
        await WalrusCli.RunAsync("backup", backup.Path, "--addr", sites.Source.Address);
        await WalrusCli.RunAsync("restore", backup.Path, "--addr", restored.Address);

        foreach (WalrusBroker copy in (WalrusBroker[])[sites.Target, restored])
        {
            await using WalrusClient client = Queues.Jobs.Connect(copy.Address);
            (await client.DescribeAsync("older")).OwnSettings.Partitioner.ShouldBeNull();
            (await client.DescribeAsync("pinned")).OwnSettings.Partitioner.ShouldBe("crc32c");
            (await client.DescribeAsync(MirrorSites.Topic)).OwnSettings.Partitioner.ShouldBe("crc32");
        }
    }

    [Fact]
    public async Task Append_WithKeysOfSeveralPartitionsAndNoPartition_IsRejected()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = [new("orders") { Partitions = 6 }] });
        using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(broker.Address));
        BatchRecord[] records = [.. Keys.Select(static key => new BatchRecord("v"u8.ToArray()) { Key = Encoding.UTF8.GetBytes(key) })];
        ArrayBufferWriter<byte> frame = new();
        RequestWriter.WriteAppend(frame, new TopicName("orders"), Request.AnyPartition, RecordBatchWriter.Write(records));

        await connection.SendRawAsync(frame.WrittenSpan.ToArray());

        (await connection.ReceiveAsync()).ShouldNotBeNull().ShouldContain("different partitions");
    }
}
