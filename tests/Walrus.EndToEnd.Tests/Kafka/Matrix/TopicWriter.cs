using System.Text;
using Confluent.Kafka;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>Writes the same batches to each topic of the matrix.</summary>
internal static class TopicWriter
{
    /// <summary>How much later than the others the last record claims to be, so that Kafka starts a segment for it.</summary>
    public static readonly TimeSpan LastRecordDelay = TimeSpan.FromMinutes(40);

    /// <summary>
    /// The keys of each batch. An upper-case key is a tombstone. Compaction removes the start, the middle or the end of a batch, and whole
    /// batches. The last transaction is aborted, so the log ends in a gap.
    /// </summary>
    private static readonly (string Keys, bool Commits)[] Batches =
    [
        ("abcde", true), ("abcde", false), ("fghij", true), ("klm", true), ("aceG", true), ("klmjn", true), ("bdx", false),
    ];

    /// <summary>The first offset, one in the first batch, and one in the second, which is aborted in a transactional topic.</summary>
    public static IReadOnlyList<long> StartOffsets { get; } = [0, 2, 8];

    /// <summary>A value that every codec shortens.</summary>
    public static string ValueOf(string topic, int number) => $"{topic}-{number}-{new string('x', 200)}";

    /// <summary>Writes each batch in a transaction of its own, or all of them without transactions.</summary>
    public static Task<StoredTopic> WriteAsync(string servers, string topic, CompressionType codec, bool isTransactional) =>
        Task.Factory.StartNew(
            () => Write(servers, topic, codec, isTransactional),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

    /// <summary>Appends a record after all gaps. A consumer that has delivered it has read the whole topic.</summary>
    public static async Task<StoredTopic> EndAsync(StoredTopic topic)
    {
        using IProducer<string?, string?> producer = Connect(new ProducerConfig { BootstrapServers = topic.Servers });
        Message<string?, string?> message =
            new() { Key = "last", Value = "last", Timestamp = new(TimeProvider.System.GetUtcNow() + LastRecordDelay) };
        DeliveryResult<string?, string?> sent = await producer.ProduceAsync(topic.Name, message).Soon();
        return topic with { Committed = [.. topic.Committed, ClientRecord.Of(sent.TopicPartitionOffset, message)] };
    }

    private static StoredTopic Write(string servers, string topic, CompressionType codec, bool isTransactional)
    {
        using IProducer<string?, string?> producer = Connect(new ProducerConfig
        {
            BootstrapServers = servers,
            CompressionType = codec,
            LingerMs = 10_000,
            TransactionalId = isTransactional ? topic : null,
        });
        (List<ClientRecord> committed, List<ClientRecord> aborted, List<long> markers) = ([], [], []);
        if (isTransactional)
        {
            producer.InitTransactions(Wait.Timeout);
        }

        foreach ((string keys, bool commits) in Batches)
        {
            if (!isTransactional)
            {
                committed.AddRange(SendBatch(producer, topic, keys, committed.Count));
                continue;
            }

            producer.BeginTransaction();
            ClientRecord[] batch = SendBatch(producer, topic, keys, committed.Count + aborted.Count);
            (commits ? committed : aborted).AddRange(batch);
            markers.Add(batch[^1].Offset + 1);
            (commits ? (Action<TimeSpan>)producer.CommitTransaction : producer.AbortTransaction)(Wait.Timeout);
        }

        if (isTransactional)
        {
            // Kafka stores a marker after its response, and completes that before the producer's next transaction.
            using IProducer<string?, string?> next = Connect(new ProducerConfig { BootstrapServers = servers, TransactionalId = topic });
            next.InitTransactions(Wait.Timeout);
        }

        return new StoredTopic(servers, topic, committed) { Codec = codec, Aborted = aborted, Markers = markers };
    }

    private static ClientRecord[] SendBatch(IProducer<string?, string?> producer, string topic, string keys, int firstNumber)
    {
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        Message<string?, string?>[] messages =
        [
            .. keys.Select((key, index) => new Message<string?, string?>
            {
                Key = $"{char.ToLowerInvariant(key)}",
                Value = char.IsUpper(key) ? null : ValueOf(topic, firstNumber + index),
                Timestamp = new(now.AddMilliseconds(index % 2 == 0 ? index : -index)),
                Headers = index % 2 == 0 ? [] : [new("number", Encoding.UTF8.GetBytes($"{index}")), new("by", "test"u8.ToArray())],
            }),
        ];
        DeliveryReport<string?, string?>[] reports = new DeliveryReport<string?, string?>[messages.Length];
        foreach ((int index, Message<string?, string?> message) in messages.Index())
        {
            producer.Produce(new TopicPartition(topic, 0), message, report => reports[index] = report);
        }

        producer.Flush(Wait.Timeout).ShouldBe(0);
        reports.ShouldAllBe(static report => !report.Error.IsError);
        return [.. reports.Zip(messages, static (report, message) => ClientRecord.Of(report.TopicPartitionOffset, message))];
    }

    private static IProducer<string?, string?> Connect(ProducerConfig config)
    {
        config.EnableIdempotence = true;
        return new ProducerBuilder<string?, string?>(config).SetLogHandler(static (_, _) => { }).Build();
    }
}
