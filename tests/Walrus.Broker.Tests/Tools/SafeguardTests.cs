using Confluent.Kafka;
using Walrus.Broker.Tests.Outages;
using Walrus.Client;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Tests.Tools;

public sealed class SafeguardTests
{
    private const string Validation = "confluent.value.schema.validation";

    private static readonly byte[] Own = [0, 0, 0, 0, 1, 2];
    private static readonly byte[] Foreign = [0, 0, 0, 0, 2, 2];

    [Fact]
    public async Task Delete_OfAProtectedTopic_FailsUntilTheSettingIsRemoved()
    {
        await using Workbench bench = await StartAsync("deletion.protection");

        (await bench.Cluster.CommandAsync(1, "DELETE orders")).ShouldNotBeNull().ShouldMention("topic orders", "deletion.protection=false");
        (await bench.Cluster.CallAsync(1, "DeleteTopics", 4, "'names':['orders'],'timeout':9000")).Error()
            .ShouldBe(KafkaError.PolicyViolation);
        bench.TakeAudit().ShouldBeEmpty();

        (await bench.Cluster.CallAsync(1, "AlterConfigs", 2, "'resources':[{'type':2,'name':'orders','configs':[]}]")).Error()
            .ShouldBe(KafkaError.PolicyViolation);
        (await bench.Cluster.CommandAsync(1, "DELETE orders")).ShouldNotBeNull().ShouldContain("protected");

        await bench.Client.ConfigureAsync("orders", new SettingsPatch().WithConfig("deletion.protection", null));
        (await bench.Cluster.CommandAsync(1, "DELETE orders")).ShouldBe("OK");
    }

    [Fact]
    public async Task KafkaProducer_OnAValidatingTopic_StoresOnlyValuesOfItsSubject()
    {
        await using Workbench bench = await StartAsync(Validation);
        ProducerConfig config =
            new() { BootstrapServers = bench.Cluster.BootstrapServers, EnableIdempotence = true, CompressionType = CompressionType.Lz4 };
        using IProducer<string, byte[]?> producer = new ProducerBuilder<string, byte[]?>(config).Build();

        foreach (byte[] value in (byte[][])[Foreign, [], new byte[9_000], [0, 0, 0, 0, 99]])
        {
            (await Should.ThrowAsync<ProduceException<string, byte[]?>>(() => producer.ProduceAsync("orders", new() { Value = value })))
                .Error.Code.ShouldBe(ErrorCode.InvalidRecord);
        }

        await producer.ProduceAsync("orders", new() { Key = "compressed", Value = [.. Own, .. new byte[9_000]] });
        await producer.ProduceAsync("orders", new() { Key = "tombstone" });
        await producer.ProduceAsync("orders", new() { Key = "header", Value = [2], Headers = new() { { "__value_schema_id", Own[..5] } } });
        await producer.ProduceAsync("orders", new() { Key = "dead", Value = [], Headers = new() { { "walrus-dead-topic", [] } } });
        await producer.ProduceAsync("orders", new() { Key = "back", Value = [], Headers = new() { { "walrus-only-group", [] } } });
        (await bench.Kit.WaitForRecordsAsync("orders")).Select(record => record.Key)
            .ShouldBe(["compressed", "tombstone", "header", "dead", "back"]);
    }

    [Fact]
    public async Task NativeRequests_OnAValidatingTopic_AreCheckedToo()
    {
        await using Workbench bench = await StartAsync(Validation);
        await using WalrusProducer producer =
            new(new WalrusProducerOptions { Servers = [ServerAddress.Parse(bench.Cluster.AddressOf(1))] });

        (await bench.Cluster.CommandAsync(1, "PUT orders text")).ShouldNotBeNull().ShouldMention("no schema ID", "subject orders-value");
        (await Should.ThrowAsync<ServerErrorException>(() => producer.PutAsync("orders", Foreign))).Message.ShouldContain("schema ID 2");
        await Should.ThrowAsync<ServerErrorException>(async () => await bench.Client.PutAsync("orders", new EntryData("text")));
        await producer.PutAsync("orders", Own);

        (await bench.Kit.WaitForRecordsAsync("orders")).ShouldHaveSingleItem().Value.ShouldBe("1");
    }

    [Theory]
    [InlineData("TopicNameStrategy", "orders-key", "orders-value")]
    [InlineData("RecordNameStrategy", "shop.Key", "orders-value")]
    [InlineData("TopicRecordNameStrategy", "orders-shop.Key", "orders-eu-value")]
    public async Task Key_UnderASubjectNameStrategy_NeedsSuchASubject(string strategy, string accepted, string rejected)
    {
        await using Workbench bench = await StartAsync("confluent.key.schema.validation");
        await RegisterAsync(bench, accepted, "double");
        await bench.Client.ConfigureAsync(
            "orders",
            new SettingsPatch().WithConfig("confluent.key.subject.name.strategy", $"io.confluent.kafka.serializers.subject.{strategy}"));

        await bench.Kit.SeedAsync("orders", new WalrusRecord("1", "any") { KeySubject = accepted }, new WalrusRecord(null, "any"));

        Task seeding = bench.Kit.SeedAsync("orders", new WalrusRecord("1", "any") { KeySubject = rejected });
        (await Should.ThrowAsync<InvalidOperationException>(seeding)).Message.ShouldContain("key has the schema ID");
    }

    [Fact]
    public async Task UnknownSchemaId_OnANodeWithAStaleRegistry_IsRetriable()
    {
        await using Workbench bench = await StartAsync(Validation, nodes: 3);
        await bench.Cluster.CommandAsync(3, "TOPICS");
        await bench.Cluster.IsolateAsync(3);

        (await bench.Cluster.CommandAsync(3, "PUT orders \0\0\0\0A!")).ShouldNotBeNull().ShouldMention("ERR unavailable", "schema ID yet");
    }

    [Fact]
    public async Task Restore_OfRecordsFromBeforeTheValidation_KeepsThemAndTheSetting()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.Kit.SeedAsync("orders", "old");
        await bench.Client.ConfigureAsync("orders", new SettingsPatch().WithConfig(Validation, "true"));
        await bench.CliAsync("backup ~/backup");

        await bench.CliAsync("restore ~/backup orders --as copy");

        (await bench.Kit.WaitForRecordsAsync("copy")).ShouldHaveSingleItem().Value.ShouldBe("old");
        (await bench.Cluster.CommandAsync(1, "PUT copy new")).ShouldNotBeNull().ShouldContain("no schema ID");
    }

    [Fact]
    public async Task Restore_OverAnEmptyProtectedTopic_ExplainsWhyItFails()
    {
        await using Workbench bench = await StartAsync("deletion.protection");
        await bench.CliAsync("backup ~/backup");

        (await bench.CliAsync("restore ~/backup orders", code: 1)).ShouldMention("replaces an empty topic", "nothing was changed");
    }

    private static async Task<Workbench> StartAsync(string setting, int nodes = 1)
    {
        WalrusTopic orders = new("orders") { Settings = new Dictionary<string, string> { [setting] = "true" } };
        Workbench bench = await Workbench.StartAsync(new() { Topics = [orders] }, nodes);
        await RegisterAsync(bench, "orders-value", "int");
        await RegisterAsync(bench, "orders-eu-value", "long");
        bench.TakeAudit();
        return bench;
    }

    private static Task<RegisteredSchemaDocument> RegisterAsync(Workbench bench, string subject, string type) =>
        bench.Client.RegisterSchemaAsync(new(subject, new("AVRO", System.Text.Encoding.UTF8.GetBytes($"\"{type}\""), [])));
}
