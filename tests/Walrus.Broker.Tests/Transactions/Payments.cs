using Confluent.Kafka;

namespace Walrus.Broker.Tests.Transactions;

/// <summary>
/// Writes transactions with Confluent.Kafka. Records are written as <c>key=value</c>, to the topic of the compaction tests.
/// </summary>
internal static class Payments
{
    public const string Id = "payments";

    /// <summary>Some tests keep a transaction open while they run several CLI processes.</summary>
    private const int TimeoutMs = 600_000;

    public static IProducer<string, string> Start(string address, string id = Id, Action<string>? log = null)
    {
        ProducerConfig config = new()
        {
            BootstrapServers = address, TransactionalId = id, TransactionTimeoutMs = TimeoutMs, LingerMs = 0, ReconnectBackoffMaxMs = 200,
            Debug = log is null ? null : "eos,broker",
        };
        IProducer<string, string> producer =
            new ProducerBuilder<string, string>(config).SetLogHandler((_, line) => log?.Invoke(line.Message)).Build();
        producer.InitTransactions(Wait.Timeout);
        return producer;
    }

    public static async Task<IProducer<string, string>> BeginAsync(this IProducer<string, string> producer, params string[] records)
    {
        producer.BeginTransaction();
        await producer.SendAsync(records);
        return producer;
    }

    public static async Task SendAsync(this IProducer<string, string> producer, params string[] records)
    {
        foreach (string[] record in records.Select(static record => record.Split('=')))
        {
            await producer.ProduceAsync(Compaction.Table.Topic, new Message<string, string> { Key = record[0], Value = record[1] });
        }
    }

    public static async Task CommitAsync(this IProducer<string, string> producer, params string[] records) =>
        (await producer.BeginAsync(records)).CommitTransaction(Wait.Timeout);

    public static async Task AbortAsync(this IProducer<string, string> producer, params string[] records) =>
        (await producer.BeginAsync(records)).AbortTransaction(Wait.Timeout);
}
