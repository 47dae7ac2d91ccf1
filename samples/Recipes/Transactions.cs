// <readme>
using Confluent.Kafka;
using Walrus.Broker;
// </readme>

namespace Walrus.Samples.Recipes;

internal static class Transactions
{
    public static async Task RunAsync()
    {
        // <readme>
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await broker.TestKit.SeedAsync("orders", new WalrusRecord("customer-7", "two herrings"));

        ProcessOneOrder(broker.Address, commit: false);   // Stops after writing the invoice, as in a crash.
        ProcessOneOrder(broker.Address, commit: true);

        foreach (var invoice in await broker.TestKit.WaitForRecordsAsync("invoices", count: 1))
        {
            Console.WriteLine($"committed: {invoice.Value}");
        }

        static void ProcessOneOrder(string servers, bool commit)
        {
            TimeSpan timeout = TimeSpan.FromSeconds(30);
            ProducerConfig config = new() { BootstrapServers = servers, TransactionalId = "billing-1" };
            using var producer = new ProducerBuilder<string, string>(config).Build();
            producer.InitTransactions(timeout);   // Aborts what this ID's previous producer left open.

            using var consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
            {
                BootstrapServers = servers,
                GroupId = "billing",
                AutoOffsetReset = AutoOffsetReset.Earliest,
                IsolationLevel = IsolationLevel.ReadCommitted,
                EnableAutoCommit = false,         // The transaction commits the offset.
            }).Build();
            consumer.Subscribe("orders");

            var order = consumer.Consume();       // A real service loops from here to the commit.
            producer.BeginTransaction();
            producer.Produce("invoices", new() { Key = order.Message.Key, Value = $"invoice for {order.Message.Value}" });
            producer.SendOffsetsToTransaction([new(order.TopicPartition, order.Offset + 1)], consumer.ConsumerGroupMetadata, timeout);
            producer.Flush(timeout);
            Console.WriteLine($"processed order {order.Offset}");
            if (commit)
            {
                producer.CommitTransaction(timeout);
            }

            consumer.Close();
        }
        // </readme>
    }
}
