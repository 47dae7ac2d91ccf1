using Avro.Generic;
using Confluent.Kafka;
using Confluent.Kafka.SyncOverAsync;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Walrus.Testing;
using static Walrus.Broker.Tests.Schemas.RegistryClient;

namespace Walrus.Broker.Tests.Schemas;

public sealed class RegistryClusterTests
{
    [Fact]
    public async Task Register_AtThreeNodesAtOnce_AgreesOnIdsAndConflicts()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(new WalrusBrokerOptions { SchemaRegistry = true });
        using RegistryClient one = new(cluster.HttpAddressOf(1)), two = new(cluster.HttpAddressOf(2)),
        three = new(cluster.HttpAddressOf(3));
        RegistryClient[] nodes = [one, two, three];

        (await Task.WhenAll(nodes.Select(static node => node.RegisterAsync("same", Record("x"))))).ShouldBe(["1", "1", "1"]);
        (await Task.WhenAll(nodes.Select(static (node, index) => node.RegisterAsync("conflict", Record($"f{index}")))))
            .Select(static result => result.Split(' ')[0]).Order().ShouldBe(["2", "40901", "40901"]);
        for (int round = 0; round < 12; round++)
        {
            string id = await nodes[round % 3].RegisterAsync($"s{round}", Record($"r{round}"));
            (await nodes[(round + 1) % 3].SendAsync($"GET schemas/ids/{id}", field: "schema")).ShouldBe(Record($"r{round}"));
        }

        await three.ExpectAsync("GET schemas/ids/99 -> 40403");
        (await three.SendAsync("GET schemas/ids/latest", field: "message")).ShouldMention("latest");
        cluster.Kill(1);
        cluster.Kill(2);
        await three.ExpectAsync("GET schemas/ids/1 -> {'id':1\nGET schemas/ids/99 -> 50002");
    }

    [Fact]
    public async Task ConfluentSerializers_WhileANodeIsKilled_MakeRoundTrips()
    {
        await using WalrusCluster cluster =
            await WalrusCluster.StartAsync(new WalrusBrokerOptions { SchemaRegistry = true, Topics = [new("avro"), new("json")] });
        await RoundTripAsync(cluster.BootstrapServers, cluster.SchemaRegistryUrl, offset: 0, SchemaIdSerializerStrategy.Prefix);

        cluster.Kill(1); // The Raft leader, and the first URL.

        await RoundTripAsync(cluster.BootstrapServers, cluster.SchemaRegistryUrl, offset: 1, SchemaIdSerializerStrategy.Header);
    }

    /// <summary>Writes and reads an Avro record with a new schema version, and a JSON record.</summary>
    internal static async Task RoundTripAsync(string servers, string url, int offset, SchemaIdSerializerStrategy ids)
    {
        using CachedSchemaRegistryClient writer = new(new SchemaRegistryConfig { Url = url });
        using CachedSchemaRegistryClient reader = new(new SchemaRegistryConfig { Url = url });
        GenericRecord sent = new((Avro.RecordSchema)Avro.Schema.Parse(Record($"f{offset}?").Replace('\'', '"')));
        sent.Add($"f{offset}", 42);

        (await SendAsync("avro", sent, new AvroSerializer<GenericRecord>(writer, new AvroSerializerConfig { SchemaIdStrategy = ids }),
            new AvroDeserializer<GenericRecord>(reader)))
            .ShouldBe(sent);
        JsonSerializerConfig json = new() { SchemaIdStrategy = ids, UseLatestVersion = offset > 0, AutoRegisterSchemas = offset == 0 };
        (await SendAsync(
            "json", new Order { Item = "herring" }, new JsonSerializer<Order>(writer, json), new JsonDeserializer<Order>(reader)))
            .Item.ShouldBe("herring");

        async Task<T> SendAsync<T>(string topic, T value, IAsyncSerializer<T> serializer, IAsyncDeserializer<T> deserializer)
        {
            using IProducer<Null, T> producer = new ProducerBuilder<Null,
            T>(new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true })
                .SetValueSerializer(serializer).SetLogHandler(static (_, _) => { }).Build();
            DeliveryResult<Null, T> stored = await producer.ProduceAsync(topic, new Message<Null, T> { Value = value });
            using IConsumer<Null, T> consumer =
                new ConsumerBuilder<Null, T>(new ConsumerConfig { BootstrapServers = servers, GroupId = "g", EnableAutoCommit = false })
                    .SetValueDeserializer(deserializer.AsSyncOverAsync()).SetLogHandler(static (_, _) => { }).Build();
            consumer.Assign(stored.TopicPartitionOffset);
            return await Task.Factory.StartNew(
                () => consumer.Consume(Wait.Timeout).Message.Value, CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
        }
    }

    public sealed class Order
    {
        public string? Item { get; set; }
    }
}
