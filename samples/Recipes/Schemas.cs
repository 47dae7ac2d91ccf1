// <readme>
using Avro;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.Kafka.SyncOverAsync;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Walrus.Broker;
// </readme>

namespace Walrus.Samples.Recipes;

internal static class Schemas
{
    public static async Task RunAsync()
    {
        // <readme>
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { SchemaRegistry = true });
        using CachedSchemaRegistryClient registry = new(new SchemaRegistryConfig { Url = broker.SchemaRegistryUrl });

        // The serializer registers the schema in the subject orders-value, and puts its ID in each record.
        const string Item = """{"name": "item", "type": "string"}""";
        GenericRecord order = new((RecordSchema)Avro.Schema.Parse(OrderWith(Item)));
        order.Add("item", "two herrings");
        using var producer = new ProducerBuilder<Null, GenericRecord>(new ProducerConfig { BootstrapServers = broker.Address })
            .SetValueSerializer(new AvroSerializer<GenericRecord>(registry)).Build();
        await producer.ProduceAsync("orders", new() { Value = order });

        // The deserializer fetches the schema by that ID.
        ConsumerConfig config = new() { BootstrapServers = broker.Address, GroupId = "shop", AutoOffsetReset = AutoOffsetReset.Earliest };
        using var consumer = new ConsumerBuilder<Null, GenericRecord>(config)
            .SetValueDeserializer(new AvroDeserializer<GenericRecord>(registry).AsSyncOverAsync()).Build();
        consumer.Subscribe("orders");
        Console.WriteLine(consumer.Consume().Message.Value["item"]);
        consumer.Close();

        // The stored order has no count, so a new version can read it only with a default.
        Console.WriteLine($"without a default: {await CanAddAsync("""{"name": "count", "type": "int"}""")}");
        Console.WriteLine($"with a default: {await CanAddAsync("""{"name": "count", "type": "int", "default": 1}""")}");

        Task<bool> CanAddAsync(string field) =>
            registry.IsCompatibleAsync("orders-value", new(OrderWith($"{Item}, {field}"), Confluent.SchemaRegistry.SchemaType.Avro));

        static string OrderWith(string fields) => $$"""{"type": "record", "name": "Order", "fields": [{{fields}}]}""";
        // </readme>
    }
}
