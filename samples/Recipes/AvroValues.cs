using Avro;
using Avro.Generic;
using Confluent.SchemaRegistry;
using Walrus.Broker;
using Walrus.Client;

namespace Walrus.Samples.Recipes;

internal static class AvroValues
{
    public static async Task RunAsync()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new WalrusBrokerOptions { SchemaRegistry = true });
        using CachedSchemaRegistryClient registry = new(new SchemaRegistryConfig { Url = broker.SchemaRegistryUrl });
        WalrusOptions options = new() { ConnectionString = broker.ConnectionString };
        options.AddSerializer(new AvroRecordSerializer<GenericRecord>(registry));
        await using WalrusConnection walrus = new(options);

        GenericRecord order =
            new((RecordSchema)Avro.Schema.Parse("""{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}"""));
        order.Add("item", "two herrings");
        await walrus.Producer.ProduceAsync("orders", "customer-7", order);

        await foreach (TopicRecord<GenericRecord> record in walrus.Reader.ReadAsync<GenericRecord>("orders"))
        {
            Console.WriteLine($"{record.Value["item"]}, schema version {(await registry.GetLatestSchemaAsync("orders-value")).Version}");
        }
    }
}
