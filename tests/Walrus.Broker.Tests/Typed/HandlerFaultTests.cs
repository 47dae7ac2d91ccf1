using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Tests.Queues;
using Walrus.Client;
using Walrus.Client.Tests;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

/// <summary>Handlers that hang, fail or outlive their locks, and hosts that stop.</summary>
public sealed class HandlerFaultTests : TypedClientFixture
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<(int Value, int Attempt)> _calls = [];
    private readonly TaskCompletionSource _finish = Signal();
    private readonly TaskCompletionSource _running = Signal();

    private delegate Task Work(QueueRecord<int> record, CancellationToken cancellationToken);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Handler_BeyondItsTimeout_FailsEachAttemptAndFreesItsKey(bool observesToken)
    {
        await ProduceAsync(1, 2);
        using IHost host = await StartAsync(
            (record, token) => record.Value == 1 ? _finish.Task.WaitAsync(observesToken ? token : default) : Task.CompletedTask,
            static queue =>
            {
                queue.HandlerTimeout = Second;
                queue.LockDuration = 3 * Second;
                queue.DeliveryLimit = 2;
            });

        await Server.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout);

        _calls.ShouldBe([(1, 1), (1, 2), (2, 1)]);
        (await ReadAsync<int>("workers.dead")).ShouldHaveSingleItem().Headers["__dlq.errors.message"].ShouldMention("HandlerTimeout");
        (await HealthAsync(host)).Status.ShouldBe(observesToken ? HealthStatus.Healthy : HealthStatus.Degraded);
        await host.StopAsync().Soon();
    }

    [Fact]
    public async Task Handler_ThatHangsWithoutATimeout_IsLoggedAndDegradesTheHealthUntilItEnds()
    {
        using EventLog log = new();
        await ProduceAsync(1);
        using IHost host = await StartAsync((_, _) => _finish.Task, static queue => queue.LockDuration = Second, log);

        await log.Seen(30);

        HealthReportEntry health = await HealthAsync(host);
        health.Status.ShouldBe(HealthStatus.Degraded);
        health.Description.ShouldMention(Topic, Group, "offset 0", "HandlerTimeout");
        _finish.SetResult();
        await Wait.UntilAsync(async () => (await HealthAsync(host)).Status == HealthStatus.Healthy);
        await host.StopAsync();
    }

    [Fact]
    public async Task Handler_RunningThroughABrokerRestart_IsNeitherOverlappedNorRepeated()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(1);
        await using WalrusConnection walrus = new(cluster.ConnectionString);
        await walrus.Producer.ProduceBatchAsync<int>(Topic, [new("key", 1), new("key", 2)]);
        using IHost host = await StartAsync(HoldAsync, static queue => queue.Concurrency = 4, address: cluster.ConnectionString);
        await _running.Task.Soon();

        cluster.Kill(1);
        await cluster.RestartAsync(1);
        await Wait.UntilAsync(
            async () => (await walrus.Admin.GroupAsync(Topic, Group)).Partitions[0].InFlight == 1, "it is delivered again", () => "");
        _finish.SetResult();

        await cluster.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout);
        _calls.ShouldBe([(1, 1), (2, 1)]);
        await host.StopAsync();
    }

    [Fact]
    public async Task Handler_WhoseRecordAnotherConsumerGetsAfterABrokerRestart_IsCancelled()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(1);
        await using WalrusConnection other = new(cluster.ConnectionString);
        await using FaultyProxy proxy = new(IPEndPoint.Parse(cluster.AddressOf(1)));
        await other.Producer.ProduceAsync(Topic, "key", 1);
        using IHost host = await StartAsync(AwaitCancellationAsync, static _ => { }, address: $"{proxy.EndPoint}");
        await _running.Task.Soon();

        proxy.Set(ProxyFault.Hold, ProxyFault.Hold);
        cluster.Kill(1);
        await cluster.RestartAsync(1);
        await using IAsyncEnumerator<QueueRecord<int>> second = other.Consumer.ReceiveAsync<int>(Topic, Group).GetAsyncEnumerator();
        (await second.MoveNextAsync().Soon()).ShouldBeTrue();
        proxy.Heal();

        await _finish.Task.Soon();
        _calls.ShouldHaveSingleItem();
        await host.StopAsync();
    }

    [Fact]
    public async Task Handler_ThatCannotRenewItsLock_IsCancelledDuringTheOutage()
    {
        await using FaultyProxy proxy = new(IPEndPoint.Parse(Server.Address));
        await ProduceAsync(1);
        using IHost host =
            await StartAsync(AwaitCancellationAsync, static queue => queue.LockDuration = 2 * Second, address: $"{proxy.EndPoint}");
        await _running.Task.Soon();

        proxy.Set(ProxyFault.Hold, ProxyFault.Hold);

        await _finish.Task.Soon();
    }

    [Fact]
    public async Task Shutdown_WhileAHandlerProducesInAnOutage_EndsThatCallAndTheHandler()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(1);
        await cluster.TestKit.SeedAsync(Topic, new WalrusRecord("key", "1"));
        TaskCompletionSource<IRecordProducer> producer = new();
        Exception? failure = null;
        using IHost host = await StartAsync(ProduceInOutageAsync, static _ => { }, address: cluster.ConnectionString);
        producer.SetResult(host.Services.GetRequiredService<IRecordProducer>());
        await _running.Task.Soon();

        await host.StopAsync().Soon();

        failure.ShouldBeOfType<ObjectDisposedException>();

        async Task ProduceInOutageAsync(QueueRecord<int> record, CancellationToken cancellationToken)
        {
            cluster.Kill(1);
            Task producing = (await producer.Task).ProduceAsync("invoices", "key", "text", CancellationToken.None);
            _running.SetResult();
            failure = await Record.ExceptionAsync(() => producing);
        }
    }

    [Fact]
    public async Task Rejects_OfABurstBeforeAShutdown_AllArriveWithoutADescription()
    {
        const int Count = 1_000;
        int descriptions = 0;
        await using FaultyProxy proxy = new(IPEndPoint.Parse(Server.Address));
        proxy.Rewrite = bytes => Interlocked.Add(ref descriptions, bytes.Count("DESCRIBE-GROUP"u8));
        IEnumerable<ProducerRecord<int>> jobs = Enumerable.Range(0, Count).Select(static job => new ProducerRecord<int>($"{job}", job));
        await Connection.Producer.ProduceBatchAsync(Topic, jobs);
        using IHost host = await StartAsync(RejectAsync, static queue => queue.Concurrency = 32, address: $"{proxy.EndPoint}");
        await _finish.Task.Soon();

        await host.StopAsync();

        await Server.TestKit.WaitForRecordsAsync("workers.dead", count: Count, timeout: Wait.Timeout);
        descriptions.ShouldBe(0);

        Task RejectAsync(QueueRecord<int> record, CancellationToken cancellationToken)
        {
            record.Reject("no such mailbox");
            _ = _calls.Count == Count && _finish.TrySetResult();
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Handler_RunningThroughAGroupReset_RunsAgainAfterItsEnd()
    {
        await ProduceAsync(1, 2);
        using IHost host = await StartAsync(HoldAsync, static queue => queue.Concurrency = 4);
        await _running.Task.Soon();

        await Connection.Admin.SeekGroupAsync(Topic, Group, SeekPlace.Start);
        await Connection.Admin.UntilAsync(static at => at.InFlight == 1);
        _calls.ShouldHaveSingleItem();
        _finish.SetResult();

        await Server.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout);
        _calls.ShouldBe([(1, 1), (1, 1), (2, 1)]);
        await host.StopAsync();
    }

    [Fact]
    public async Task Release_WithADelay_ReplacesTheBackoff()
    {
        await Connection.Producer.ProduceBatchAsync<int>(Topic, [new("late", 1), new("soon", 2)]);
        using IHost host = await StartAsync(
            static (record, _) =>
            {
                if (record.DeliveryCount == 1)
                {
                    record.Release(record.Value == 1 ? TimeSpan.FromHours(1) : -Second);
                }

                return Task.CompletedTask;
            },
            static queue => queue.Backoff = TimeSpan.FromMinutes(10));

        await Wait.UntilAsync(() => _calls.Count == 3);
        await Connection.Admin.UntilAsync(static at => at is { Lag: 1, InFlight: 0 });

        _calls.ShouldBe([(1, 1), (2, 1), (2, 2)]);
        await host.StopAsync();
    }

    [Fact]
    public async Task Suspect_AfterTwoExpiredLocks_RunsAloneInAllQueues()
    {
        using EventLog log = new();
        await Connection.Producer.ProduceAsync("mail", "key", 2);
        using IHost host = await StartAsync(HoldAsync, static _ => { }, log, topics: ["mail"]);
        await _running.Task.Soon();
        await ProduceAsync(1);
        for (int crash = 0; crash < 2; crash++)
        {
            await ExpireLockAsync();
        }

        IQueueConsumer consumer = host.Services.GetRequiredService<IQueueConsumer>();
        await using var records = consumer.ReceiveAsync<int>(Topic, Group, new() { LockDuration = Wait.Timeout }).GetAsyncEnumerator();
        Task<bool> suspect = records.MoveNextAsync().AsTask();
        await Connection.Admin.UntilAsync(static at => at.InFlight == 1);
        suspect.IsCompleted.ShouldBeFalse();
        _finish.SetResult();
        await suspect.Soon();
        await log.Seen(29);

        await Connection.Producer.ProduceAsync("mail", "key", 3);
        (await Connection.Admin.GroupAsync("mail", Group)).Partitions[0].ShouldSatisfyAllConditions(
            static at => at.Lag.ShouldBe(1), static at => at.InFlight.ShouldBe(0));
        records.Current.Accept();
        await records.DisposeAsync();
        await Server.TestKit.WaitForGroupAsync(Group, "mail", Wait.Timeout);
        await host.StopAsync();
    }

    [Fact]
    public async Task Suspect_ThatHangs_BlocksNeitherNewRecordsNorOtherInstances()
    {
        using EventLog log = new();
        await Connection.Producer.ProduceBatchAsync<int>(Topic, [new("a", 1), new("b", 2)]);
        await ExpireLockAsync(records: 2);
        await ExpireLockAsync(records: 2);
        using IHost host = await StartAsync(
            (_, _) => _running.TrySetResult() ? _finish.Task : Task.CompletedTask,
            static queue =>
            {
                queue.Concurrency = 2;
                queue.LockDuration = Second;
            },
            log);

        await log.Seen(35);
        await Connection.Producer.ProduceAsync(Topic, "c", 3);
        await Connection.Admin.UntilAsync(static at => at is { End: 3, Lag: 2 });
        _calls.Select(static call => call.Value).Skip(1).ShouldBe([3]);

        using IHost other = await StartAsync(static (_, _) => Task.CompletedTask, static _ => { });
        await Connection.Admin.UntilAsync(static at => at.Lag == 1);
        _calls.Select(static call => call.Value).ShouldBe([1, 2, 3], ignoreOrder: true);
        _finish.SetResult();
        await other.StopAsync();
        await host.StopAsync();
    }

    [Fact]
    public async Task Shutdown_WithCancellationCallbacksThatBlockOrThrow_CancelsEveryHandler()
    {
        using EventLog log = new();
        using ManualResetEventSlim cleanedUp = new();
        int registered = 0;
        int cancelled = 0;
        await Connection.Producer.ProduceBatchAsync<int>(Topic, [new("a", 1), new("b", 2), new("c", 3)]);
        using IHost host = await StartAsync(
            async (record, token) =>
            {
                await using CancellationTokenRegistration callback = token.Register(() =>
                {
                    Interlocked.Increment(ref cancelled);
                    cleanedUp.Wait(CancellationToken.None);
                    throw new InvalidOperationException("the cleanup failed");
                });
                Interlocked.Increment(ref registered);
                await _finish.Task;
            },
            static queue =>
            {
                queue.Concurrency = 3;
                queue.ShutdownTimeout = TimeSpan.FromMilliseconds(1);
            },
            log);
        await Wait.UntilAsync(() => Volatile.Read(ref registered) == 3);

        Task stopping = host.StopAsync();
        await Wait.UntilAsync(() => Volatile.Read(ref cancelled) == 3);
        cleanedUp.Set();

        await log.Seen(38);
        _finish.SetResult();
        await stopping.Soon();
    }

    [Fact]
    public async Task Worker_WithAnUnexpectedException_IsReportedWhileOtherHandlersRunAndThenRestarts()
    {
        using EventLog log = new();
        await Connection.Producer.ProduceBatchAsync<int>(Topic, [new("slow", 1), new("odd", 2)]);
        using IHost host = await StartAsync(
            async (record, token) =>
            {
                if (record is { Value: 2, DeliveryCount: 1 })
                {
                    await _running.Task;
                    throw new UnreadableException();
                }

                await HoldAsync(record, token);
            },
            static queue => queue.Concurrency = 2,
            log);

        await log.Seen(28);

        (await HealthAsync(host)).Description.ShouldMention("no message");
        _finish.SetResult();
        await Server.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout);
        _calls.ShouldBe([(1, 1), (2, 1), (2, 2)], ignoreOrder: true);
        await host.StopAsync();
    }

    [Fact]
    public async Task Shutdown_WithSeveralQueues_StopsThemAtOnceAndCancelsHandlersAtTheHostsTimeout()
    {
        string[] topics = ["a", "b", "c"];
        await Task.WhenAll(topics.Select(topic => Connection.Producer.ProduceBatchAsync<int>(topic, [new("x", 1), new("y", 2)])));
        using IHost host = await StartAsync(
            (record, token) => record.Topic == "a" ? _finish.Task : QueryAsync(token),
            static queue => queue.ShutdownTimeout = TimeSpan.FromHours(1),
            topics: topics);
        await Wait.UntilAsync(() => _calls.Count == 3);
        using CancellationTokenSource hostTimeout = new();

        Task stopping = host.StopAsync(hostTimeout.Token);
        _finish.SetResult();
        await Wait.UntilAsync(async () => (await Connection.Admin.GroupAsync("a", Group)).Partitions[0].Lag == 1);
        await hostTimeout.CancelAsync();
        await stopping.Soon();

        _calls.ShouldBe([(1, 1), (1, 1), (1, 1)]);
        foreach (string topic in topics[1..])
        {
            QueueRecord<int> returned = await Connection.Consumer.ReceiveAsync<int>(topic, Group, new() { OrderByKey = true })
                .FirstAsync(static record => record.Value == 1 || Accept(record)).Soon();
            returned.DeliveryCount.ShouldBe(1);
        }

        static async Task QueryAsync(CancellationToken token)
        {
            await Signal().Task.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new IOException("a driver's own exception for a cancelled query");
        }

        static bool Accept(QueueRecord<int> record)
        {
            record.Accept();
            return false;
        }
    }

    private static async Task<HealthReportEntry> HealthAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["walrus"];

    /// <summary>Receives the available records like a worker that then crashes.</summary>
    private async Task ExpireLockAsync(int records = 1)
    {
        using RawConnection raw = await RawConnection.ConnectAsync(IPEndPoint.Parse(Server.Address));
        string request = $"RECEIVE {Topic} {Group} 10 {records} 0 whole keep isolate";
        await Wait.UntilAsync(async () => await raw.AskAsync(request) != "EMPTY");
        await Connection.Admin.UntilAsync(static at => at.InFlight == 0);
    }

    private Task AwaitCancellationAsync(QueueRecord<int> record, CancellationToken cancellationToken)
    {
        cancellationToken.Register(() => _finish.TrySetResult());
        _running.TrySetResult();
        return Signal().Task.WaitAsync(cancellationToken);
    }

    private Task HoldAsync(QueueRecord<int> record, CancellationToken cancellationToken)
    {
        _running.TrySetResult();
        return _finish.Task;
    }

    private async Task<IHost> StartAsync(
        Work work, Action<QueueOptions> configure, ILoggerFactory? log = null, string? address = null, string[]? topics = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        WalrusBuilder walrus = builder.Services.AddSingleton(new Handler(work, _calls))
            .AddWalrus(address ?? Server.Address, options => options.LoggerFactory = log);
        foreach (string topic in topics ?? [Topic])
        {
            walrus.AddQueueHandler<int, Handler>(topic, Group, queue =>
            {
                queue.OrderByKey = true;
                queue.Backoff = TimeSpan.Zero;
                configure(queue);
            });
        }

        builder.Services.AddHealthChecks().AddCheck<WalrusHealthCheck>("walrus");
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Handler(Work work, ConcurrentQueue<(int, int)> calls) : IRecordHandler<int>
    {
        public Task HandleAsync(QueueRecord<int> record, CancellationToken cancellationToken)
        {
            calls.Enqueue((record.Value, record.DeliveryCount));
            return work(record, cancellationToken);
        }
    }

    private sealed class UnreadableException : Exception
    {
        public override Exception GetBaseException() => throw new InvalidOperationException("no message");
    }
}
