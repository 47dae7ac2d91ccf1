using System.Collections.Concurrent;
using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>
/// One run of <c>kafka-groups</c>: 100 members with <c>group.protocol=consumer</c> read 1,000 partitions, and are replaced one by one
/// until all are, or until the timeout.
/// </summary>
internal sealed class GroupBench(BrokerCluster cluster)
{
    private const string Topic = "wide";
    private const int Members = 100;
    private const int Partitions = 1_000;

    private static readonly TimeSpan ProduceInterval = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentDictionary<(int Partition, long Offset), int> _reads = [];

    public static async Task MeasureAsync(string broker, ComparisonOptions options, ResultTable results, CancellationToken token)
    {
        await using BrokerCluster cluster = await BrokerCluster.StartAsync(broker, 3, options, token);
        await cluster.CreateTopicAsync(Topic, Partitions, token);
        await new GroupBench(cluster).RunAsync(options, figure => results.Add(broker, "rolling restart", figure), token);
    }

    private async Task RunAsync(ComparisonOptions options, Action<Figure> report, CancellationToken token)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task producer = ProduceAsync(stop.Token);
        Member[] members = [.. Enumerable.Range(0, Members).Select(_ => Start())];
        try
        {
            await Task.WhenAll(members.Select(static member => member.FirstRecord.Task)).WaitAsync(options.Timeout, token);
            await Task.Delay(options.WarmUp, token);
            List<double> seconds = [];
            for (long began = Stopwatch.GetTimestamp(); seconds.Count < Members && Stopwatch.GetElapsedTime(began) < options.Timeout;)
            {
                await members[seconds.Count].StopAsync();
                long started = Stopwatch.GetTimestamp();
                await (members[seconds.Count] = Start()).FirstRecord.Task.WaitAsync(options.Timeout, token);
                seconds.Add(Stopwatch.GetElapsedTime(started).TotalSeconds);
            }

            seconds.Sort();
            report(new Figure("members replaced", seconds.Count));
            report(new Figure("seconds until a new member reads, p50", seconds[seconds.Count / 2]));
            report(new Figure("seconds until a new member reads, p90", seconds[seconds.Count * 9 / 10]));
            report(new Figure("seconds until a new member reads, max", seconds[^1]));
            report(new Figure("records read", _reads.Count));
            report(new Figure("records read twice", _reads.Count(static read => read.Value > 1)));
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll([producer, .. members.Select(static member => member.StopAsync())]);
        }
    }

    private async Task ProduceAsync(CancellationToken stop)
    {
        using IProducer<Null, byte[]> producer =
            new ProducerBuilder<Null, byte[]>(new ProducerConfig { BootstrapServers = cluster.Servers }).Build();
        using PeriodicTimer timer = new(ProduceInterval);

        // The stride spreads each member's records over time.
        for (int sent = 0; !stop.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None); sent++)
        {
            producer.Produce(new TopicPartition(Topic, sent * 387 % Partitions), new() { Value = new byte[100] });
        }
    }

    private Member Start()
    {
        Member member = new();
        member.Loop =
            Task.Factory.StartNew(() => Consume(member), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return member;
    }

    private void Consume(Member member)
    {
        ConsumerConfig config = new()
        {
            BootstrapServers = cluster.Servers, GroupId = "readers", GroupProtocol = GroupProtocol.Consumer,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        };
        using IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Subscribe(Topic);
        while (!member.IsStopped)
        {
            if (consumer.Consume(250) is { } record)
            {
                _ = _reads.AddOrUpdate((record.Partition, record.Offset), 1, static (_, count) => count + 1);
                _ = member.FirstRecord.TrySetResult();
            }
        }

        consumer.Close();
    }

    private sealed class Member
    {
        private volatile bool _isStopped;

        public TaskCompletionSource FirstRecord { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Loop { get; set; } = Task.CompletedTask;

        public bool IsStopped => _isStopped;

        public Task StopAsync()
        {
            _isStopped = true;
            return Loop;
        }
    }
}
