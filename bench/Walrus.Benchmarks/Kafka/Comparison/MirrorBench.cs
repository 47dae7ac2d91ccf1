using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;
using Walrus.Benchmarks.Kafka.Comparison.Clients;
using Walrus.Client;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>
/// One run of <c>kafka-mirror</c>: copies a backlog from one broker to a Walrus node, with a mirror and with a consume-and-produce loop.
/// Both verify checksums and write zstd at level 1.
/// </summary>
internal sealed class MirrorBench(BrokerCluster source, ComparisonOptions options)
{
    private const string Topic = "backlog";
    private const int Partitions = 1_000;
    private const int RecordBytes = 1024;
    private const double Mebibyte = 1024 * 1024;

    private long Records => options.Gibibytes * 1024L * 1024;

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        await using BrokerCluster source = await BrokerCluster.StartAsync(broker, 1, options, token);
        MirrorBench bench = new(source, options);
        await bench.FillAsync(token);
        (double mirror, long memory) = await bench.MirrorAsync(token);
        double loop = await bench.LoopAsync(token);
        results.Add(
            broker, "as the source", new("mirror, MiB/s", mirror), new("loop, MiB/s", loop), new("ratio", mirror / loop),
            new("mirror's peak memory, MiB", memory / Mebibyte));
    }

    private async Task FillAsync(CancellationToken token)
    {
        Random random = new(1);
        byte[] text = Payloads.Text(random);
        await source.CreateTopicAsync(Topic, Partitions, token);
        Produce(
            source, CompressionType.None,
            index => (
                (int)(index / 64 % Partitions),
                new() { Value = text.AsSpan(random.Next(text.Length - RecordBytes), RecordBytes).ToArray() }),
            token);
    }

    private async Task<(double Rate, long Memory)> MirrorAsync(CancellationToken token)
    {
        await using BrokerCluster target = await StartTargetAsync(token);
        await using WalrusClient client = new(new WalrusClientOptions { Address = target.Servers });
        long start = Stopwatch.GetTimestamp();
        await using ChildProcess mirror = ChildProcess.Start(
            BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"), ["mirror", "run", source.Servers, Topic, "--addr", target.Servers],
            options.Directory);
        await mirror.Errors.FindAsync(static line => line.Contains("% copied", StringComparison.Ordinal));
        using PeriodicTimer pace = new(TimeSpan.FromMilliseconds(500));
        for ((long copied, long moved) = (0, start); copied < Records && await pace.WaitForNextTickAsync(token);)
        {
            long now = (await client.StateAsync(Topic, token)).Partitions.Sum(static partition => partition.EndOffset ?? 0);
            (copied, moved) = (now, now > copied ? Stopwatch.GetTimestamp() : moved);
            if (Stopwatch.GetElapsedTime(moved) > options.Timeout)
            {
                throw new TimeoutException($"The mirror stalled.\n{mirror.Errors.Text}");
            }
        }

        using Process process = Process.GetProcessById(mirror.Id);
        return (RateSince(start), process.PeakWorkingSet64);
    }

    private async Task<double> LoopAsync(CancellationToken token)
    {
        await using BrokerCluster target = await StartTargetAsync(token);
        long start = Stopwatch.GetTimestamp();
        await target.CreateTopicAsync(Topic, Partitions, token);
        using IConsumer<byte[], byte[]> consumer = new ConsumerBuilder<byte[], byte[]>(
            new ConsumerConfig { BootstrapServers = source.Servers, GroupId = "loop", CheckCrcs = true, FetchQueueBackoffMs = 10 }).Build();
        consumer.Assign(Enumerable.Range(0, Partitions).Select(static number => new TopicPartitionOffset(Topic, number, 0)));
        Produce(
            target, CompressionType.Zstd,
            _ => consumer.Consume(options.Timeout) is { } read
                ? (read.Partition, read.Message)
                : throw new TimeoutException("The loop stalled."),
            token);
        return RateSince(start);
    }

    private async Task<BrokerCluster> StartTargetAsync(CancellationToken token)
    {
        await source.EvictFromPageCacheAsync(token);
        return await BrokerCluster.StartAsync(
            ComparisonOptions.ThisBuild, 1, options with { Directory = Path.Combine(options.Directory, "target") }, token);
    }

    private double RateSince(long start) => Records * RecordBytes / Mebibyte / Stopwatch.GetElapsedTime(start).TotalSeconds;

    private void Produce(
        BrokerCluster cluster, CompressionType codec, Func<long, (int Partition, Message<byte[], byte[]> Message)> next,
        CancellationToken token)
    {
        const int InFlightMax = 50_000;
        using IProducer<byte[], byte[]> producer = new ProducerBuilder<byte[], byte[]>(new ProducerConfig
        {
            BootstrapServers = cluster.Servers,
            EnableIdempotence = true,
            CompressionType = codec,
            CompressionLevel = 1,
            LingerMs = 20,
            DeliveryReportFields = "none",
        }).Build();
        using SemaphoreSlim window = new(InFlightMax);
        Error? failure = null;
        Action<DeliveryReport<byte[], byte[]>> onDelivery = report =>
        {
            failure ??= report.Error.IsError ? report.Error : null;
            _ = window.Release();
        };
        for (long index = 0; index < Records; index++)
        {
            window.Wait(token);
            (int partition, Message<byte[], byte[]> message) = next(index);
            producer.Produce(new TopicPartition(Topic, partition), message, onDelivery);
        }

        producer.Flush(token);
        if (failure is not null)
        {
            throw new KafkaException(failure);
        }
    }
}
