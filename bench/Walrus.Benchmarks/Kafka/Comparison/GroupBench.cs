using System.Collections.Concurrent;
using System.Diagnostics;
using Confluent.Kafka;
using Walrus.Benchmarks.Kafka.Comparison.Brokers;

namespace Walrus.Benchmarks.Kafka.Comparison;

/// <summary>
/// One run of <c>kafka-groups</c>: 100 members with <c>group.protocol=consumer</c> read 1,000 partitions, and are replaced one by one
/// until all are, or until the timeout.
/// </summary>
internal sealed class GroupBench(BrokerCluster cluster, IProducer<Null, byte[]> producer)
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
        using IProducer<Null, byte[]> producer =
            new ProducerBuilder<Null, byte[]>(new ProducerConfig { BootstrapServers = cluster.Servers }).Build();
        await new GroupBench(cluster, producer).RunAsync(options, figure => results.Add(broker, "rolling restart", figure), token);
    }

    private async Task RunAsync(ComparisonOptions options, Action<Figure> report, CancellationToken token)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task producing = ProduceAsync(stop.Token);
        Member[] members = [.. Enumerable.Range(0, Members).Select(_ => Start())];
        try
        {
            await Task.WhenAll(members.Select(static member => member.FirstRecord.Task)).WaitAsync(options.Timeout, token);
            await Task.Delay(options.WarmUp, token);
            (List<double> seconds, List<double> assigned) = ([], []);
            for (long began = Stopwatch.GetTimestamp(); seconds.Count < Members && Stopwatch.GetElapsedTime(began) < options.Timeout;)
            {
                await members[seconds.Count].StopAsync();
                long started = Stopwatch.GetTimestamp();
                Member member = members[seconds.Count] = Start();
                await member.FirstRecord.Task.WaitAsync(options.Timeout, token);
                assigned.Add(Stopwatch.GetElapsedTime(started, member.AssignedAt!.Value).TotalSeconds);
                seconds.Add(Stopwatch.GetElapsedTime(started).TotalSeconds);
            }

            report(new Figure("members replaced", seconds.Count));
            Report("seconds until a new member has partitions", assigned, report);
            Report("seconds until a new member reads", seconds, report);
            report(new Figure("records read", _reads.Count));
            report(new Figure("records read twice", _reads.Count(static read => read.Value > 1)));
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll([producing, .. members.Select(static member => member.StopAsync())]);
        }
    }

    private static void Report(string name, List<double> values, Action<Figure> report)
    {
        values.Sort();
        report(new Figure($"{name}, p50", values[values.Count / 2]));
        report(new Figure($"{name}, p90", values[values.Count * 9 / 10]));
        report(new Figure($"{name}, max", values[^1]));
    }

    private async Task ProduceAsync(CancellationToken stop)
    {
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
        using IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(config)
            .SetLogHandler(static (_, _) => { })
            .SetPartitionsAssignedHandler((_, partitions) => OnAssigned(member, partitions))
            .Build();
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

    /// <summary>Gives a new member a record to read. Its first partition would otherwise be empty for up to 5 s.</summary>
    private void OnAssigned(Member member, List<TopicPartition> partitions)
    {
        if (member.AssignedAt is null && partitions is [var first, ..])
        {
            member.AssignedAt = Stopwatch.GetTimestamp();
            producer.Produce(first, new() { Value = new byte[100] });
        }
    }

    private sealed class Member
    {
        private volatile bool _isStopped;

        public TaskCompletionSource FirstRecord { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long? AssignedAt { get; set; }

        public Task Loop { get; set; } = Task.CompletedTask;

        public bool IsStopped => _isStopped;

        public Task StopAsync()
        {
            _isStopped = true;
            return Loop;
        }
    }
}
