using System.Net.Http.Json;
using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Protocol;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>Writes and checks what format level 2 added: transactions, compaction, schemas, tiered topics and KIP-848 groups.</summary>
internal static class FeatureData
{
    public const string Archive = "features.tar.gz";
    public const string Bucket = "bucket";
    public const string Backup = "backup";

    private const string Payments = "payments";
    private const string Table = "table";
    private const string History = "history";

    private static readonly (string Type, string Text)[] Schemas =
    [
        ("AVRO", "\"string\""), ("JSON", """{"type":"string"}"""), ("PROTOBUF", "message Order {}"),
    ];

    /// <summary>Puts the bucket beside the data directories.</summary>
    public static NodeSettings Settings(NodeSettings settings) => settings with
    {
        JournalFileBytes = 1024 * 1024,
        JournalFiles = 2,
        Flags = ["--tier", Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(settings.DataDirectory)!, Bucket)).FullName],
    };

    /// <summary>Returns when everything is in the bucket. One transaction stays open.</summary>
    public static async Task WriteAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        using HttpClient http = new() { BaseAddress = new Uri($"http://{cluster[1].Http}") };
        foreach ((string type, string text) in Schemas)
        {
            using HttpResponseMessage response =
                await http.PostAsJsonAsync($"subjects/{type}/versions", new { schemaType = type, schema = text });
            response.EnsureSuccessStatusCode();
        }

        await client.CreateTopicAsync(Payments, partitions: 2);
        await client.CreateTopicAsync(Table, settings: new SettingsPatch().WithConfig("cleanup.policy", "compact"));
        await client.CreateTopicAsync(History, settings: new SettingsPatch().WithConfig("local.retention.bytes", "0"));
        foreach (string value in (string[])["a1", "b1", "a2"])
        {
            await client.PutAsync(Table, new EntryData(value) { Key = Encoding.UTF8.GetBytes(value[..1]) });
            await client.PutAsync(History, value);
        }

        await client.CompactTopicAsync(Table);
        await Wait.UntilAsync(async () => await client.ReadAsync(Table, ReadFrom.Start).CountAsync() == 2);
        await WriteTransactionsAsync(cluster.ClientAddress(1));
        await Task.WhenAll(UploadAsync(client, Payments, end: 5), UploadAsync(client, Table, end: 3), UploadAsync(client, History, end: 3));
        await Wait.UntilAsync(async () => (await client.DescribeAsync(History)).Partitions[0].Segments[0].Replicas.Count == 0);
    }

    /// <summary>Checks that exactly the committed data is there, and that a new transaction can follow it.</summary>
    public static async Task CheckAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        (await ReadAsync(Table)).ShouldBe(["1:b1", "2:a2"]);
        (await ReadAsync(History)).ShouldBe(["0:a1", "1:b1", "2:a2"]);
        (await client.DescribeAsync(Table)).Configs!["cleanup.policy"].ShouldBe("compact");
        foreach ((int index, (string type, string text)) in Schemas.Index())
        {
            SchemaDocument schema = (await client.GetSchemaAsync(new SchemaRequest(index + 1))).ShouldNotBeNull();
            schema.Type.ShouldBe(type);
            Encoding.UTF8.GetString(schema.Text.Span).ShouldContain(text.TrimEnd('}'));
        }

        // The new producer fences the stored one, which aborts the open transaction unless it has timed out.
        using IProducer<Null, string> producer = StartProducer(cluster.ClientAddress(1));
        await BeginAsync(producer, "new");
        producer.CommitTransaction(Wait.Timeout);
        using IConsumer<Ignore, string> consumer = CreateConsumer(cluster.ClientAddress(1));
        consumer.Committed([new(History, 0), new(Table, 0)], Wait.Timeout).Select(static at => at.Offset.Value).ShouldBe([1, 2]);
        foreach (int partition in (int[])[0, 1])
        {
            consumer.Assign(new TopicPartitionOffset(Payments, partition, 0));
            consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("committed");
            consumer.Consume(Wait.Timeout).Message.Value.ShouldBe("new");
        }

        ValueTask<List<string>> ReadAsync(string topic) =>
            client.ReadAsync(topic, ReadFrom.Start).Select(static entry => $"{entry.Offset}:{entry.Data.Text}").ToListAsync();
    }

    private static async Task WriteTransactionsAsync(string address)
    {
        using IConsumer<Ignore, string> consumer = CreateConsumer(address);
        consumer.Subscribe(Table);
        consumer.Commit(consumer.Consume(Wait.Timeout));
        using IProducer<Null, string> producer = StartProducer(address);
        await SendAsync("committed", offset: 1);
        producer.CommitTransaction(Wait.Timeout);
        await SendAsync("aborted", offset: 2);
        producer.AbortTransaction(Wait.Timeout);
        await SendAsync("open", offset: 3);

        async Task SendAsync(string value, long offset)
        {
            await BeginAsync(producer, value);
            producer.SendOffsetsToTransaction([new(History, 0, offset)], consumer.ConsumerGroupMetadata, Wait.Timeout);
        }
    }

    public static async Task UploadAsync(WalrusClient client, string topic, long end)
    {
        await client.ConfigureAsync(topic, new SettingsPatch().WithConfig("remote.storage.enable", "true").WithConfig("segment.ms", "1"));
        await Wait.UntilAsync(async () => (await client.DescribeAsync(topic)).Partitions.All(partition => partition.Segments[^1].Base == end
            && partition.Segments.SkipLast(1).All(static segment => segment.Count == 0 || segment.Object is not null)));
    }

    private static async Task BeginAsync(IProducer<Null, string> producer, string value)
    {
        producer.BeginTransaction();
        await producer.ProduceAsync(new TopicPartition(Payments, 0), new() { Value = value });
        await producer.ProduceAsync(new TopicPartition(Payments, 1), new() { Value = value });
    }

    private static IProducer<Null, string> StartProducer(string address)
    {
        ProducerConfig config = new() { BootstrapServers = address, TransactionalId = "till", TransactionTimeoutMs = 600_000 };
        IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        producer.InitTransactions(Wait.Timeout);
        return producer;
    }

    private static IConsumer<Ignore, string> CreateConsumer(string address) => new ConsumerBuilder<Ignore, string>(new ConsumerConfig
    {
        BootstrapServers = address,
        GroupId = "billing",
        GroupProtocol = GroupProtocol.Consumer,
        AutoOffsetReset = AutoOffsetReset.Earliest,
        EnableAutoCommit = false,
    }).Build();
}
