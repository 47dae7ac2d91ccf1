using System.Diagnostics;
using System.Globalization;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Walrus.EndToEnd.Tests.Kafka.Moving;

/// <summary>Counts the inputs of each key exactly once. It keeps the counts in a compacted changelog, and outputs each of them.</summary>
internal sealed class CountingApplication
{
    public const int Partitions = 3;
    public const int Keys = 50;

    public static readonly string[] Topics = ["app-inputs", "app-outputs", "app-changelog"];

    private volatile int _processed;
    private long? _stopped;

    /// <summary>The time for 100 inputs.</summary>
    public TimeSpan InputPeriod { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Receives the input consumer's log, where librdkafka reports each offset reset.</summary>
    public Action<string>? ConsumerLog { get; init; }

    public int Inputs { get; private set; }

    public int Processed => _processed;

    /// <summary>The time from the last commit of one run to the first commit of the next.</summary>
    public TimeSpan? Downtime { get; private set; }

    public static async Task CreateTopicsAsync(ClientConfig cluster)
    {
        using IAdminClient admin = new AdminClientBuilder(cluster).SetLogHandler(static (_, _) => { }).Build();
        Dictionary<string, string> compacted =
            new() { ["cleanup.policy"] = "compact", ["segment.ms"] = "1000", ["min.cleanable.dirty.ratio"] = "0.01" };
        await admin.CreateTopicsAsync(
            Topics.Select(name =>
                new TopicSpecification { Name = name, NumPartitions = Partitions, Configs = name == Topics[2] ? compacted : [] }),
            new() { RequestTimeout = Wait.Timeout });
    }

    public static List<(int Partition, long Offset, string Key, string Value)> Read(ClientConfig cluster, string topic) =>
        Read<string, string>(cluster, topic);

    /// <summary>Reads the committed records up to the end of each partition.</summary>
    public static List<(int Partition, long Offset, TKey Key, TValue Value)> Read<TKey, TValue>(ClientConfig cluster, string topic)
    {
        using IConsumer<TKey, TValue> consumer = Consumer<TKey, TValue>(cluster, readsToEnd: true);
        consumer.Assign(Enumerable.Range(0, Partitions).Select(number => new TopicPartitionOffset(topic, number, 0)));
        List<(int, long, TKey, TValue)> records = [];
        for (HashSet<int> ended = []; ended.Count < Partitions;)
        {
            ConsumeResult<TKey, TValue> read = consumer.Consume(Wait.Timeout).ShouldNotBeNull();
            if (read.IsPartitionEOF)
            {
                _ = ended.Add(read.Partition);
            }
            else
            {
                records.Add((read.Partition, read.Offset, read.Message.Key, read.Message.Value));
            }
        }

        return records;
    }

    public async Task WriteInputsAsync(ClientConfig cluster, CancellationToken stop)
    {
        using IProducer<string, string> producer = Producer(cluster, transactionalId: null);
        using PeriodicTimer pace = new(InputPeriod);
        do
        {
            await Task.WhenAll(Enumerable.Range(Inputs, 100).Select(input =>
                producer.ProduceAsync(Topics[0], new() { Key = $"{input % Keys}", Value = $"{input}" }, CancellationToken.None)));
            Inputs += 100;
        }
        while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None));
    }

    /// <summary>Restores the counts, and then processes inputs. Some transactions are aborted.</summary>
    public Task ProcessAsync(ClientConfig cluster, Func<bool> isDone) => Task.Factory.StartNew(
        () => Process(cluster, isDone), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static IProducer<string, string> Producer(ClientConfig cluster, string? transactionalId) => new ProducerBuilder<string, string>(
        new ProducerConfig(cluster.ToDictionary()) { EnableIdempotence = true, TransactionalId = transactionalId })
        .SetLogHandler(static (_, _) => { }).Build();

    private static IConsumer<TKey, TValue> Consumer<TKey, TValue>(ClientConfig cluster, bool readsToEnd, Action<string>? log = null) =>
        new ConsumerBuilder<TKey, TValue>(new ConsumerConfig(cluster.ToDictionary())
        {
            GroupId = "app",
            EnableAutoCommit = false,
            EnablePartitionEof = readsToEnd,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        }).SetLogHandler((_, entry) => log?.Invoke(entry.Message)).Build();

    private void Process(ClientConfig cluster, Func<bool> isDone)
    {
        using IProducer<string, string> producer = Producer(cluster, "app");
        using IConsumer<string, string> consumer = Consumer<string, string>(cluster, readsToEnd: false, ConsumerLog);
        consumer.Subscribe(Topics[0]);
        producer.InitTransactions(Wait.Timeout);
        Dictionary<string, int> counts = [];
        Read(cluster, Topics[2]).ForEach(change => counts[change.Key] = int.Parse(change.Value, CultureInfo.InvariantCulture));
        long? committed = null;
        for (int round = 1; !isDone(); round++)
        {
            ConsumeResult<string, string>[] inputs =
                [.. Enumerable.Range(0, 500).Select(_ => consumer.Consume(20)).TakeWhile(static input => input is not null)];
            if (inputs.Length == 0)
            {
                continue;
            }

            producer.BeginTransaction();
            if (round % 10 == 0)
            {
                Array.ForEach(Topics[1..], topic => producer.Produce(topic, new() { Key = "0", Value = "-1" }));
                _ = producer.Flush(Wait.Timeout);
                producer.AbortTransaction(Wait.Timeout);
                producer.BeginTransaction();
            }

            foreach (Message<string, string> input in inputs.Select(static read => read.Message))
            {
                int count = counts[input.Key] = counts.GetValueOrDefault(input.Key) + 1;
                producer.Produce(Topics[1], new() { Key = input.Value, Value = $"{count}" });
                producer.Produce(Topics[2], new() { Key = input.Key, Value = $"{count}" });
            }

            producer.SendOffsetsToTransaction(
                inputs.GroupBy(static read => read.TopicPartition)
                    .Select(static reads => new TopicPartitionOffset(reads.Key, reads.Last().Offset + 1)),
                consumer.ConsumerGroupMetadata, Wait.Timeout);
            producer.CommitTransaction(Wait.Timeout);
            Downtime ??= _stopped is { } stopped ? Stopwatch.GetElapsedTime(stopped) : null;
            (committed, _processed) = (Stopwatch.GetTimestamp(), _processed + inputs.Length);
        }

        _stopped = committed;
        consumer.Close();
    }
}
