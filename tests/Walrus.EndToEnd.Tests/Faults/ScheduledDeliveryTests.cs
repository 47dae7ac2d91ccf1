using System.Collections.Concurrent;
using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;

namespace Walrus.EndToEnd.Tests.Faults;

[Trait("Run", "long")]
[Trait("Part", "faults")]
public sealed class ScheduledDeliveryTests
{
    private const int Rounds = 4;
    private const int PerRound = 2_500;
    private const int MaxDelayMs = 12_000;

    private readonly long[] _due = new long[Rounds * PerRound];
    private readonly ConcurrentQueue<Delivery> _deliveries = [];
    private readonly Random _random = new(1);

    private static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    [Fact]
    public async Task RecordsAtRandomTimes_WhileNodesAreKilled_AreNeitherEarlyNorLost()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        int[] nodes = [.. cluster.Running];
        string servers = string.Join(',', nodes.Select(cluster.ClientAddress));
        await using WalrusConnection walrus = new(servers);
        await walrus.Admin.CreateTopicAsync("reminders", 3);
        await walrus.Admin.CreateScheduleAsync("reminders");
        ProducerConfig config = new() { BootstrapServers = servers, EnableIdempotence = true };
        using IProducer<int, int> producer = new ProducerBuilder<int, int>(config).SetLogHandler(static (_, _) => { }).Build();
        using CancellationTokenSource stop = new();
        Task consuming = Task.Factory.StartNew(
            () => Consume(servers, stop.Token), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            for (int round = 0; round < Rounds; round++)
            {
                (int first, int node) = (round * PerRound, nodes[round % nodes.Length]);
                await cluster.StrongAsync();
                await ScheduleAsync(producer, first, PerRound / 2);
                await Wait.UntilAsync(() => CountFrom(first) >= PerRound / 20);
                await Task.WhenAll(ScheduleAsync(producer, first + (PerRound / 2), PerRound / 2), cluster.KillAsync(node));
                await Wait.UntilAsync(() => CountFrom(first) >= PerRound / 2);
                await cluster.RestartAsync(node);
            }

            await Wait.UntilAsync(() => Task.FromResult(CountFrom(0) == _due.Length), "every record has arrived", () => cluster.Logs);
        }
        finally
        {
            await stop.CancelAsync();
            await consuming.Soon();
        }

        _deliveries.Where(delivery => delivery.ReceivedAt < _due[delivery.Id]).ShouldBeEmpty();
        _deliveries.DistinctBy(static delivery => delivery.Origin).Count().ShouldBe(_due.Length);
    }

    private int CountFrom(int first) => _deliveries.Select(static delivery => delivery.Id).Where(id => id >= first).Distinct().Count();

    private async Task ScheduleAsync(IProducer<int, int> producer, int first, int count) =>
        await Task.WhenAll(Enumerable.Range(first, count).Select(id =>
        {
            _due[id] = Now + _random.Next(MaxDelayMs);
            Headers headers = [new Header("walrus-deliver-at", Encoding.ASCII.GetBytes($"{_due[id]}"))];
            return producer.ProduceAsync("reminders.later", new() { Key = id, Value = id, Headers = headers });
        })).Soon();

    private void Consume(string servers, CancellationToken stop)
    {
        ConsumerConfig config = new() { BootstrapServers = servers, GroupId = "unused", EnableAutoCommit = false };
        using IConsumer<int, int> consumer = new ConsumerBuilder<int, int>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(Enumerable.Range(0, 3).Select(static partition => new TopicPartitionOffset("reminders", partition, 0)));
        while (!stop.IsCancellationRequested)
        {
            if (consumer.Consume(100) is { Message: var message })
            {
                string origin = Encoding.UTF8.GetString(message.Headers.GetLastBytes("walrus-scheduled-from"));
                _deliveries.Enqueue(new(message.Value, Now, origin));
            }
        }
    }

    private sealed record Delivery(int Id, long ReceivedAt, string Origin);
}
