using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Walrus.Broker;

await using var broker = await WalrusBroker.StartAsync(new WalrusBrokerOptions { SchemaRegistry = true });
using var registry = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = broker.SchemaRegistryUrl });
using var producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.Address })
    .SetValueSerializer(new AvroSerializer<string>(registry)).Build();
await producer.ProduceAsync("orders", new Message<Null, string> { Value = "two herrings" });
Console.WriteLine((await registry.GetLatestSchemaAsync("orders-value")).SchemaString);
