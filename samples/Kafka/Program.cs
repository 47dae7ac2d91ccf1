// The manual shows the lines between the two markers. A test compares and runs them.
// <readme>
using Confluent.Kafka;

ClientConfig walrus = new() { BootstrapServers = args.FirstOrDefault() ?? "127.0.0.1:8080" };
using IProducer<string, string> producer = new ProducerBuilder<string, string>(walrus).Build();
await producer.ProduceAsync("notes", new Message<string, string> { Key = "42", Value = "two herrings" });

using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(
    new ConsumerConfig(walrus) { GroupId = "readers", AutoOffsetReset = AutoOffsetReset.Earliest }).Build();
consumer.Subscribe("notes");
Console.WriteLine(consumer.Consume().Message.Value);
consumer.Close();
// </readme>
