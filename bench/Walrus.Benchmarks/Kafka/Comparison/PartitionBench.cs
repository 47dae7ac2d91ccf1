using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>One run of <c>kafka-partitions</c> against one broker.</summary>
internal sealed class PartitionBench(BrokerCluster cluster, IProducer<Null, byte[]>[] producers, ComparisonOptions options)
{
    private const int Nodes = 3;
    private const int KilledNode = 2;
    private const int TopicPartitions = 100;
    private const int MessageBytes = 100;

    /// <summary>librdkafka scans all its partitions for each request, so a single producer would measure its own quadratic cost.</summary>
    private const int ProducerPartitionsMax = 3_000;

    private static readonly TimeSpan MemoryInterval = TimeSpan.FromMilliseconds(250);

    private readonly TopicPartition[] _partitions =
    [
        .. Enumerable.Range(0, options.Partitions)
            .Select(static index => new TopicPartition($"topic-{index / TopicPartitions}", index % TopicPartitions)),
    ];

    private long _memoryMax;

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        await using BrokerCluster cluster = await BrokerCluster.StartAsync(broker, Nodes, options, token);
        ProducerConfig config = new()
        {
            BootstrapServers = cluster.Servers,
            EnableIdempotence = true,
            SocketNagleDisable = true,
            MessageTimeoutMs = (int)options.Timeout.TotalMilliseconds,

            // The default of 10 s would hide how soon a restarted node is back.
            ReconnectBackoffMaxMs = 500,
        };
        IProducer<Null, byte[]>[] producers =
        [
            .. Enumerable.Range(0, ((options.Partitions - 1) / ProducerPartitionsMax) + 1)
                .Select(_ => new ProducerBuilder<Null, byte[]>(config).SetLogHandler(static (_, _) => { }).Build()),
        ];
        try
        {
            await new PartitionBench(cluster, producers, options)
                .RunAsync(figure => results.Add(broker, $"{options.Partitions:N0} partitions", figure), token);
        }
        finally
        {
            Array.ForEach(producers, static producer => producer.Dispose());
        }
    }

    private async Task RunAsync(Action<Figure> report, CancellationToken token)
    {
        long start = Stopwatch.GetTimestamp();
        foreach ((string topic, int partitions) in _partitions.CountBy(static partition => partition.Topic))
        {
            await cluster.CreateTopicAsync(topic, partitions, token);
        }

        report(await WriteToAllAsync("creation", start, token));

        await Task.Delay(options.WarmUp, token);
        report(new Figure("idle broker cores", await cluster.MeasureCoresAsync(options.Time, token)));
        _memoryMax = Math.Max(_memoryMax, cluster.LargestAnonymousBytes);

        start = Stopwatch.GetTimestamp();
        await cluster.KillAsync(KilledNode);
        TimeSpan usedBefore = cluster.ProcessorTime;
        report(await WriteToAllAsync("killing one node", start, token));
        report(new Figure("broker CPU seconds after killing one node", (cluster.ProcessorTime - usedBefore).TotalSeconds));

        await cluster.KillAllAsync();
        start = Stopwatch.GetTimestamp();
        cluster.LaunchAll();
        report(await WriteToAllAsync("restarting all nodes", start, token));
        report(new Figure("largest anonymous memory of a node, MiB", _memoryMax / (1024.0 * 1024)));
    }

    /// <summary>Returns the time from <paramref name="start"/> until every partition has acknowledged a write.</summary>
    private async Task<Figure> WriteToAllAsync(string after, long start, CancellationToken token)
    {
        Message<Null, byte[]> message = new() { Value = new byte[MessageBytes] };
        Task[] writes =
        [
            .. _partitions.Select(
                (partition, index) => producers[index / ProducerPartitionsMax].ProduceAsync(partition, message, CancellationToken.None)),
        ];
        Task all = Task.WhenAll(writes);
        long sent = Stopwatch.GetTimestamp();
        do
        {
            await Task.WhenAny(all, Task.Delay(MemoryInterval, token));
            token.ThrowIfCancellationRequested();
            _memoryMax = Math.Max(_memoryMax, cluster.LargestAnonymousBytes);
        }
        while (!all.IsCompleted && Stopwatch.GetElapsedTime(sent) < options.Timeout);

        return all.IsCompletedSuccessfully
            ? new Figure($"seconds until all are written after {after}", Stopwatch.GetElapsedTime(start).TotalSeconds)
            : throw new TimeoutException(
                $"{writes.Count(static write => !write.IsCompletedSuccessfully):N0} partitions acknowledged no write after {after}. "
                    + (Array.Find(writes, static write => write.IsFaulted)?.Exception?.InnerException?.Message ?? "Raise --timeout."));
    }
}
