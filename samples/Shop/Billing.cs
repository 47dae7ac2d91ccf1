using Confluent.Kafka;

namespace Walrus.Samples.Shop;

/// <summary>Produces an invoice for each order, at least once.</summary>
public sealed class Billing(ClientConfig kafka, IProducer<string, string> producer) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        ConsumerConfig config = new()
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            AllowAutoCreateTopics = true,
        };
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(config).Build();
        consumer.Subscribe("orders");
        try
        {
            while (true)
            {
                ConsumeResult<string, string> order = consumer.Consume(stoppingToken);
                Message<string, string> invoice = new() { Key = order.Message.Key, Value = $"invoice for {order.Message.Value}" };
                await producer.ProduceAsync("invoices", invoice, stoppingToken);
                consumer.Commit(order);
            }
        }
        finally
        {
            consumer.Close();
        }
    }
}
