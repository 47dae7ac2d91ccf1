using System.Collections.Concurrent;
using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;
using Walrus.Client;
using Walrus.ObjectStorage.S3;
using Walrus.Protocol;
using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>One run of <c>kafka-tier</c>, on three nodes and SeaweedFS: producer latency during uploads, and cold reads.</summary>
internal sealed class TierBench(BrokerCluster cluster, WalrusClient client, IProducer<Null, byte[]> producer, ComparisonOptions options)
{
    private const string History = "history";
    private const int RecordBytes = 16 * 1024;
    private const int Records = 64 * 1024;
    private const double Megabytes = (double)Records * RecordBytes / 1e6;

    private static readonly TimeSpan ProduceInterval = TimeSpan.FromMilliseconds(4);

    private readonly Message<Null, byte[]> _message = new() { Value = new byte[RecordBytes] };

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        await using StoreServer server = StoreServer.FindMissing(isS3: true) is { } missing
            ? throw new InvalidOperationException(missing)
            : await StoreServer.StartAsync(isS3: true);
        await using BrokerCluster cluster =
            await BrokerCluster.StartAsync(broker, 3, options with { Flags = server.NodeFlags("tier") }, token);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.Servers.Split(',')[0] });
        ProducerConfig config =
            new() { BootstrapServers = cluster.Servers, EnableIdempotence = true, SocketNagleDisable = true, LingerMs = 1 };
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).Build();
        using S3ObjectStore store = new(new(server.LocationOf("tier")) { Endpoint = server.Endpoint, Credentials = server.Credentials });
        TierBench bench = new(cluster, client, producer, options);
        new Random(1).NextBytes(bench._message.Value);
        await bench.MeasureProducerAsync(figure => results.Add(broker, "producer", figure), token);
        await bench.MeasureReadsAsync(store, figure => results.Add(broker, "1 GiB", figure), token);
    }

    private static SettingsPatch Settings(params string[] settings) => settings.Select(static setting => setting.Split('='))
        .Aggregate(new SettingsPatch(), static (patch, setting) => patch.WithConfig(setting[0], setting[1]));

    private static async Task<double> RateAsync(Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        await work();
        return Megabytes / Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    /// <summary>Alternates between two equal topics, of which one is tiered. Both roll over every two seconds.</summary>
    private async Task MeasureProducerAsync(Action<Figure> report, CancellationToken token)
    {
        Dictionary<string, List<double>> latencies = new(StringComparer.Ordinal) { ["true"] = [], ["false"] = [] };
        foreach (string tiered in latencies.Keys)
        {
            await client.CreateTopicAsync(tiered, 1, Settings("segment.bytes=8000000", $"remote.storage.enable={tiered}"), token);
            _ = await ProduceAsync(tiered, Task.Delay(options.WarmUp, token));
        }

        foreach (string tiered in (string[])["true", "false", "false", "true", "true", "false"])
        {
            await cluster.WaitForCalmAsync(options.Calm, token);
            latencies[tiered].AddRange(await ProduceAsync(tiered, Task.Delay(options.Time, token)));
        }

        report(new Figure("p99 without uploads, ms", P99(latencies["false"])));
        report(new Figure("p99 with uploads, ms", P99(latencies["true"])));
    }

    private async Task MeasureReadsAsync(S3ObjectStore store, Action<Figure> report, CancellationToken token)
    {
        await client.CreateTopicAsync(History, 1, Settings("segment.bytes=134217728", "segment.ms=5000"), token);
        for (int record = 1; record <= Records; record++)
        {
            producer.Produce(History, _message);
            _ = record % 2_048 == 0 ? producer.Flush(options.Timeout) : 0;
        }

        await cluster.WaitForCalmAsync(options.WarmUp, token);
        report(new Figure("read from local replicas, MB/s", await RateAsync(ConsumeAsync)));
        await client.ConfigureAsync(History, Settings("remote.storage.enable=true"), token);
        Task<double> upload = RateAsync(() => UntilAsync(static segment => segment.Object is not null));
        report(new Figure("producer p99 during its upload, ms", P99(await ProduceAsync("false", upload))));
        report(new Figure("uploaded and verified, MB/s", await upload));
        await client.ConfigureAsync(History, Settings("local.retention.bytes=0"), token);
        await UntilAsync(static segment => segment.Replicas.Count == 0);
        await cluster.WaitForCalmAsync(options.WarmUp, token);

        // The cache holds a quarter of the topic, so every read is cold. The first round warms up the JIT compiler.
        string[] keys =
            [.. (await client.DescribeAsync(History, token)).Partitions[0].Segments.Select(static item => item.Object).OfType<string>()];
        byte[] buffer = new byte[1 << 30];
        for (int round = 0; round < 4; round++)
        {
            double plain = await RateAsync(() => Parallel.ForEachAsync(
                keys, new ParallelOptions { MaxDegreeOfParallelism = 1 }, async (key, _) => await store.ReadAsync(key, 0, buffer, token)));
            double cold = await RateAsync(ConsumeAsync);
            Array.ForEach(round == 0 ? [] : [new Figure("plain download, MB/s", plain), new Figure("cold read, MB/s", cold)], report);
        }

        async Task UntilAsync(Func<DescribedSegmentDocument, bool> isDone)
        {
            using CancellationTokenSource timeout = new(options.Timeout);
            while (!(await client.DescribeAsync(History, token)).Partitions[0].Segments.All(item => item.Count == 0 || isDone(item)))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(500), timeout.Token);
            }
        }
    }

    private static double P99(IReadOnlyCollection<double> values) => values.Order().ElementAtOrDefault(values.Count * 99 / 100);

    private async Task<IReadOnlyCollection<double>> ProduceAsync(string topic, Task until)
    {
        ConcurrentBag<double> latencies = [];
        using PeriodicTimer timer = new(ProduceInterval);
        while (!until.IsCompleted && await timer.WaitForNextTickAsync())
        {
            long sent = Stopwatch.GetTimestamp();
            producer.Produce(topic, _message, _ => latencies.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds));
        }

        producer.Flush(options.Timeout);
        return latencies;
    }

    private Task ConsumeAsync() => Task.Run(() =>
    {
        // By default, librdkafka pauses for a second whenever its queue is full.
        ConsumerConfig config =
            new() { BootstrapServers = cluster.Servers, GroupId = "cold", FetchQueueBackoffMs = 5, SocketNagleDisable = true };
        using IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(config).Build();
        consumer.Assign(new TopicPartitionOffset(History, 0, 0));
        for (int record = 0; record < Records; record++)
        {
            _ = consumer.Consume(options.Timeout) ?? throw new TimeoutException($"The consumer received only {record} records.");
        }
    });
}
