// The manual shows the lines between the two markers. A test compares and runs them.
// <readme>
using Confluent.Kafka;
using Walrus.Broker;

await using WalrusBroker broker = await WalrusBroker.StartAsync();   // Uses free ports and a temporary directory.

ClientConfig walrus = new() { BootstrapServers = broker.Address };
using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(walrus).Build();
DeliveryResult<Null, string> stored = await producer.ProduceAsync("orders", new Message<Null, string> { Value = "two herrings" });
Console.WriteLine($"{stored.Status} at offset {stored.Offset.Value}");
// </readme>
