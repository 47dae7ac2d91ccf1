using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>
/// One run of <c>kafka-neighbours</c>: the latency of a small producer on one node, while a large topic is written, read, shortened by
/// retention, compacted and deleted.
/// </summary>
internal sealed class NeighbourBench(BrokerCluster cluster, IConsumer<Ignore, Ignore> consumer, ComparisonOptions options)
{
    private const string Topic = "large";
    private const int Records = 150_000;
    private const int RecordBytes = 10_000;
    private const int RecordsPerSecond = 5_000;

    /// <summary>The only record that compaction removes.</summary>
    private const int Superseded = Records * 2 / 3;

    private static readonly TopicPartition Partition = new(Topic, 0);

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        await using BrokerCluster cluster = await BrokerCluster.StartAsync(broker, 1, options, token);
        await cluster.CreateTopicAsync(LatencyProbe.Topic, 1, token);
        await cluster.CreateTopicAsync(Topic, 1, token);
        using IProducer<byte[], byte[]> producer = CreateProducer(cluster, lingerMs: 0);
        ConsumerConfig config = new()
        {
            BootstrapServers = cluster.Servers,
            GroupId = "reader",
            EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            FetchQueueBackoffMs = 10,
        };
        using IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(config).Build();
        LatencyProbe probe = new(producer, options.Timeout);
        _ = await probe.MeasureAsync(Task.Delay(options.WarmUp, token));
        await cluster.ConfigureTopicAsync(Topic, "segment.bytes", $"{128 << 20}", token);

        NeighbourBench bench = new(cluster, consumer, options);
        await RunPhaseAsync("alone", () => Task.Delay(options.Time, token));
        await RunPhaseAsync("50 MB/s of writes", () => bench.WriteAsync(token));
        await RunPhaseAsync("backlog read", () => OnOwnThreadAsync(() => bench.Read(0, Records)));
        await RunPhaseAsync("retention", () => bench.RemoveAsync("retention.bytes", $"{Records / 3 * 2 * RecordBytes}", 0, token));
        await RunPhaseAsync("compaction", () => bench.RemoveAsync("cleanup.policy", "compact", Superseded, token));
        await RunPhaseAsync("deletion", () => Task.WhenAll(cluster.DeleteTopicAsync(Topic, token), Task.Delay(options.Time, token)));

        async Task RunPhaseAsync(string name, Func<Task> work)
        {
            long start = Stopwatch.GetTimestamp();
            (double median, double p99, double max) = await probe.MeasureAsync(work());
            Figure seconds = new("seconds", Stopwatch.GetElapsedTime(start).TotalSeconds);
            Figure size = new("MB on disk afterwards", cluster.LargestBytesOf("*") / 1e6);
            results.Add(broker, name, new("p50 ms", median), new("p99 ms", p99), new("worst ms", max), seconds, size);
        }
    }

    private static IProducer<byte[], byte[]> CreateProducer(BrokerCluster cluster, int lingerMs) => new ProducerBuilder<byte[], byte[]>(
        new ProducerConfig { BootstrapServers = cluster.Servers, EnableIdempotence = true, SocketNagleDisable = true, LingerMs = lingerMs })
        .Build();

    /// <summary>Keeps blocking calls off the thread pool, which runs the probe.</summary>
    private static Task<long> OnOwnThreadAsync(Func<long> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private async Task WriteAsync(CancellationToken token)
    {
        using IProducer<byte[], byte[]> producer = CreateProducer(cluster, lingerMs: 20);
        Message<byte[], byte[]> message = new() { Key = new byte[sizeof(int)], Value = new byte[RecordBytes] };
        new Random(1).NextBytes(message.Value);
        long start = Stopwatch.GetTimestamp();
        for (int record = 0; record < Records; record++)
        {
            while (record > Stopwatch.GetElapsedTime(start).TotalSeconds * RecordsPerSecond)
            {
                await Task.Delay(20, token);
            }

            BitConverter.TryWriteBytes(message.Key, record == Superseded ? record + 1 : record);
            producer.Produce(Topic, message);
        }

        producer.Flush(token);
    }

    /// <summary>Reads <paramref name="count"/> records, and returns the offset of the last one.</summary>
    private long Read(long from, int count)
    {
        consumer.Assign(new TopicPartitionOffset(Partition, from == 0 ? Confluent.Kafka.Offset.Beginning : from));
        long last = 0;
        for (int read = 0; read < count; read++)
        {
            last = consumer.Consume(options.Timeout)?.Offset.Value
                ?? throw new TimeoutException($"Only {read} of {count} records arrived from offset {from}.");
        }

        consumer.Unassign();
        return last;
    }

    /// <summary>Changes a topic setting, waits until it has removed a record, and then gives the broker time to free the space.</summary>
    private async Task RemoveAsync(string setting, string value, long offset, CancellationToken token)
    {
        await cluster.ConfigureTopicAsync(Topic, setting, value, token);
        long start = Stopwatch.GetTimestamp();
        do
        {
            if (Stopwatch.GetElapsedTime(start) > options.Timeout)
            {
                throw new TimeoutException($"{setting}={value} did not remove offset {offset}. Raise --timeout.");
            }

            await Task.Delay(TimeSpan.FromSeconds(2), token);
        }
        while (await OnOwnThreadAsync(() => Read(offset, 1)) == offset);

        await Task.Delay(options.Time, token);
    }
}
