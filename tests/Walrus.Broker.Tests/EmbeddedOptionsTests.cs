using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Confluent.Kafka;

namespace Walrus.Broker.Tests;

/// <summary>The options of the embedded broker and cluster, as a Kafka client sees them.</summary>
public sealed class EmbeddedOptionsTests
{
    private const string Password = "a long password";
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Cluster_WithTopicsAndUsers_HasOnlyThose_OnAllNodes()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(new WalrusBrokerOptions
        {
            AdminPassword = Password,
            Users = [new WalrusUser("operator", "another password") { IsAdministrator = true }],
            Topics = [new WalrusTopic("orders", Partitions: 4)],
            CreateLogsTopic = false,
            AutoCreateTopics = false,
        });
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig
        {
            BootstrapServers = cluster.BootstrapServers,
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.ScramSha512,
            SaslUsername = "operator",
            SaslPassword = "another password",
            AllowAutoCreateTopics = true,
        }).Build();

        admin.GetMetadata("typo", RequestTimeout).Topics[0].Error.Code.ShouldBe(ErrorCode.UnknownTopicOrPart);

        TopicMetadata topic = admin.GetMetadata(RequestTimeout).Topics.ShouldHaveSingleItem();
        topic.Topic.ShouldBe("orders");
        topic.Partitions.Select(partition => partition.Replicas.Length).ShouldBe([3, 3, 3, 3]);
    }

    [Fact]
    public async Task Broker_WithDefaultPartitionsAndAMessageSize_AppliesThemToNewTopics()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { DefaultPartitions = 5, MessageBytesMax = 2_000_000 });
        ProducerConfig config = new() { BootstrapServers = broker.Address, MessageMaxBytes = 5_000_000 };
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).Build();
        TopicPartition last = new("orders", 4);

        (await producer.ProduceAsync(last, new() { Value = new byte[1_900_000] })).Offset.Value.ShouldBe(0);

        (await Should.ThrowAsync<ProduceException<Null, byte[]>>(producer.ProduceAsync(last, new() { Value = new byte[2_100_000] })))
            .Error.Code.ShouldBe(ErrorCode.MsgSizeTooLarge);
    }

    [Fact]
    public async Task Http_OfAnEmbeddedBroker_ProducesATombstoneThatKafkaClientsSeeAsNull()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        using HttpClient http = new() { BaseAddress = broker.HttpAddress };
        Uri entries = new("/api/v1/topics/logs/entries", UriKind.Relative);
        using HttpResponseMessage tombstone = await http.PostAsJsonAsync(entries, new { key = "k", tombstone = true });
        using HttpResponseMessage empty = await http.PostAsJsonAsync(entries, new { key = "k", value = "" });
        using HttpResponseMessage both = await http.PostAsJsonAsync(entries, new { value = "v", tombstone = true });

        both.StatusCode.ShouldBe(System.Net.HttpStatusCode.BadRequest);
        JsonNode read = (await http.GetFromJsonAsync<JsonNode>(entries))!;
        read["entries"]!.AsArray().Select(entry => (bool)entry!["tombstone"]!).ShouldBe([true, false]);
        ConsumerConfig config = new() { BootstrapServers = broker.Address, GroupId = "tests" };
        using IConsumer<string, string?> consumer = new ConsumerBuilder<string, string?>(config).Build();
        consumer.Assign(new TopicPartitionOffset("logs", 0, 0));
        consumer.Consume(RequestTimeout).Message.Value.ShouldBeNull();
        consumer.Consume(RequestTimeout).Message.Value.ShouldBe("");
    }

    [Fact]
    public async Task Start_WithAnInvalidOption_NamesIt()
    {
        await RejectsAsync(new() { DefaultPartitions = 0 }, "DefaultPartitions");
        await RejectsAsync(new() { MessageBytesMax = int.MaxValue }, "MessageBytesMax");
        await RejectsAsync(new() { HttpPort = -1 }, "HttpPort");
        await RejectsAsync(new() { Topics = [new WalrusTopic("")] }, "Topics");
        await RejectsAsync(new() { Topics = [new WalrusTopic("orders", 0)] }, "Topics");
        await RejectsAsync(new() { Users = [new WalrusUser("shop", Password)] }, "AdminPassword");
        (await Should.ThrowAsync<ArgumentException>(() => WalrusCluster.StartAsync(new WalrusBrokerOptions { Port = 9092 })))
            .Message.ShouldMention("Port");

        static async Task RejectsAsync(WalrusBrokerOptions options, string name) =>
            (await Should.ThrowAsync<ArgumentException>(() => WalrusBroker.StartAsync(options))).Message.ShouldMention(name);
    }
}
