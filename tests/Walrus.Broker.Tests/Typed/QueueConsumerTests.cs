using System.Collections.Concurrent;
using Walrus.Broker.Tests.Queues;
using Walrus.Client;
using Walrus.Client.Tests;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

public sealed class QueueConsumerTests : TypedClientFixture
{
    private const string Letters = "workers.dead";

    private readonly QueueOptions _options = new() { Backoff = TimeSpan.Zero, DeliveryLimit = 3 };

    [Theory]
    [InlineData("""{"name":"throw"}""", 3, "InvalidDataException: declined")]
    [InlineData("""{"name":"release"}""", 3, "delivery limit")]
    [InlineData("""{"name":"reject"}""", 1, "no stock")]
    [InlineData("not JSON", 0, "cannot be deserialized as Job")]
    [InlineData("null", 0, "cannot be deserialized as Job")]
    public async Task Record_ThatFails_IsDeadLetteredWithTheReason(string value, int attempts, string reason)
    {
        await ProduceAsync(value, """{"name":"good"}""");

        List<QueueRecord<Job>> seen = await DrainAsync<Job>(Connection, static record =>
        {
            Action act = record.Value.Name switch
            {
                "good" => record.Accept,
                "release" => record.Release,
                "reject" => () => record.Reject("no stock"),
                _ => throw new InvalidDataException("declined"),
            };
            act();
        });

        seen.Where(static record => record.Offset == 0).Select(static one => one.DeliveryCount).ShouldBe(Enumerable.Range(1, attempts));
        seen.Count.ShouldBe(attempts + 1);
        TopicRecord<string> letter = (await ReadAsync<string>(Letters)).ShouldHaveSingleItem();
        (letter.Key, letter.Value, letter.Headers["__dlq.errors.delivery.count"]).ShouldBe(("key", value, $"{Math.Max(attempts, 1)}"));
        letter.Headers["__dlq.errors.message"].ShouldMention(reason);
    }

    [Fact]
    public async Task Record_WhileTheSerializersRegistryIsDown_IsRetried()
    {
        int calls = 0;
        WalrusOptions options = new() { ConnectionString = Server.Address };
        options.AddSerializer(new ByteSerializer(_ => ++calls == 1 ? throw new HttpRequestException() : Task.CompletedTask));
        await using WalrusConnection connection = new(options);
        await ProduceAsync("x");

        (await DrainAsync<int>(connection)).ShouldHaveSingleItem().DeliveryCount.ShouldBe(2);
    }

    [Fact]
    public async Task Config_OfAnOperator_WinsAndIsLogged()
    {
        using EventLog log = new();
        await using WalrusConnection connection = new(new WalrusOptions { ConnectionString = Server.Address, LoggerFactory = log });
        await Connection.Admin.SetAsync("share.delivery.count.limit=4");
        await ProduceAsync(1);

        (await DrainAsync<int>(connection, static record => record.Release())).Count.ShouldBe(4);

        await log.Seen(24);
    }

    [Fact]
    public async Task Record_ThatFailsWithDropFailedRecords_HasNoLetter()
    {
        _options.DropFailedRecords = true;
        await ProduceAsync(1);

        (await DrainAsync<int>(Connection, static record => record.Release())).Count.ShouldBe(3);

        (await Connection.Admin.TopicsAsync()).ShouldNotContain(topic => topic.Name.EndsWith("dead", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Consumer_ThatMayOnlyRead_HasDeadLettersButNoOrder()
    {
        const string Password = "a-long-password";
        WalrusGrant[] grants = [new("read", "group", Group), new("read", "topic", Topic)];
        await using WalrusBroker secure = await WalrusBroker.StartAsync(
            new() { AdminPassword = Password, Topics = Topics, Users = [new("shop", Password) { Grants = grants }] });
        await using WalrusConnection admin = new($"walrus://admin:{Password}@{secure.Address}");
        await using WalrusConnection shop = new($"walrus://shop:{Password}@{secure.Address}");
        await admin.Producer.ProduceAsync(Topic, "key", 7);

        Task ordering = shop.Consumer.ReceiveAsync<int>(Topic, Group, new() { OrderByKey = true }).FirstAsync().Soon();
        (await Should.ThrowAsync<QueueSetupException>(ordering)).Message
            .ShouldMention("order=key", "create-queue jobs workers --worker shop");

        await foreach (QueueRecord<int> record in shop.Consumer.ReceiveAsync<int>(Topic, Group, _options).Take(1))
        {
            record.Reject("invalid");
        }

        await secure.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout);
        (await admin.Reader.ReadAsync<int>(Letters).SingleAsync()).Value.ShouldBe(7);
    }

    [Fact]
    public async Task Loop_WithoutAnOutcome_NeverAcceptsTheRecord()
    {
        await ProduceAsync("invalid", "7");
        IAsyncEnumerable<QueueRecord<int>> records = Connection.Consumer.ReceiveAsync<int>(Topic, Group, _options);

        await Should.ThrowAsync<InvalidOperationException>(() => records.ToListAsync().Soon());
        (await records.FirstAsync().Soon()).DeliveryCount.ShouldBe(2);
        await foreach (QueueRecord<int> record in records.Take(1))
        {
            record.Accept();
        }

        await Connection.Admin.UntilAsync(static at => at.Lag == 0);
        (await ReadAsync<string>(Letters)).ShouldHaveSingleItem().Value.ShouldBe("invalid");
    }

    [Fact]
    public async Task Lock_OfASlowHandler_IsRenewed()
    {
        _options.LockDuration = TimeSpan.FromSeconds(3);
        await ProduceAsync(1);
        await using var records = Connection.Consumer.ReceiveAsync<int>(Topic, Group, _options).GetAsyncEnumerator();
        await records.MoveNextAsync().Soon();
        await using WalrusClient other = Connect(Server.Address);

        (await other.ReceiveBatchAsync(Topic, Group, 1, wait: TimeSpan.FromSeconds(4))).ShouldBeEmpty();
    }

    [Fact]
    public async Task Prefetch_BehindAStuckHandler_ReturnsToOtherConsumers()
    {
        _options.LockDuration = TimeSpan.FromHours(1);
        await ProduceAsync([.. Enumerable.Range(0, 102)]);
        await using var records = Connection.Consumer.ReceiveAsync<int>(Topic, Group, _options).GetAsyncEnumerator();
        while (await records.MoveNextAsync().Soon() && records.Current.Value < 100)
        {
            records.Current.Accept();
        }

        QueueRecord<int> next = await Connection.Consumer.ReceiveAsync<int>(Topic, Group, _options).FirstAsync().Soon();

        (next.Value, next.DeliveryCount).ShouldBe((101, 1));
    }

    [Theory]
    [InlineData(true, 101)]
    [InlineData(false, 100)]
    public async Task Shutdown_WithPrefetchedRecords_AwaitsTheHandlerAndUsesNoAttempt(bool finishes, int next)
    {
        _options.ShutdownTimeout = finishes ? Wait.Timeout : TimeSpan.Zero;
        await ProduceAsync([.. Enumerable.Range(0, 105)]);
        (TaskCompletionSource running, TaskCompletionSource finish) = (Signal(), Signal());
        using CancellationTokenSource stop = new();

        // If time elapsed, the prefetched records would return before the shutdown.
        NoElapsedTime time = new();
        await using WalrusConnection frozen = new(new WalrusOptions { ConnectionString = Server.Address, TimeProvider = time });
        Task consumer = frozen.Consumer.ProcessAsync<int>(
            Topic,
            Group,
            (record, abort) => record.Value == 100 && running.TrySetResult() ? finish.Task.WaitAsync(abort) : Task.CompletedTask,
            _options,
            stop.Token);
        await running.Task.Soon();
        await Connection.Admin.UntilAsync(static at => at.InFlight == 5 && at.Lag == 5);

        await stop.CancelAsync();
        await Connection.Admin.UntilAsync(static at => at.InFlight <= 1);
        _ = finishes && finish.TrySetResult();
        await consumer.Soon();

        (await DrainAsync<int>(Connection)).Select(static record => (record.Value, record.DeliveryCount))
            .ShouldBe(Enumerable.Range(next, 105 - next).Select(static value => (value, 1)));
    }

    [Fact]
    public async Task Key_WhoseFirstRecordFails_StaysInOrder()
    {
        (_options.OrderByKey, _options.Concurrency, _options.Backoff) = (true, 8, TimeSpan.FromMilliseconds(20));
        await ProduceAsync(1, 2, 3);

        List<QueueRecord<int>> seen =
            await DrainAsync<int>(Connection, static record => (record.Value + record.DeliveryCount).ShouldNotBe(2));

        seen.Select(static record => record.Value).ShouldBe([1, 1, 2, 3]);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Accept_SoonAfterAnother_LingersUnlessKeysAreOrderedAndIsSentAtShutdown(bool ordersByKey, int lingering)
    {
        (_options.OrderByKey, _options.Concurrency) = (ordersByKey, 16);
        using CancellationTokenSource stop = new();
        EndlessLinger time = new();
        await using WalrusConnection frozen = new(new WalrusOptions { ConnectionString = Server.Address, TimeProvider = time });
        await ProduceAsync(1);
        Task consumer = frozen.Consumer.ProcessAsync<int>(Topic, Group, static (_, _) => Task.CompletedTask, _options, stop.Token);
        await Server.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout, stop.Token);

        await ProduceAsync(2);

        await Wait.UntilAsync(() => time.Lingers == lingering);
        await Connection.Admin.UntilAsync(at => at.Lag == lingering);
        await stop.CancelAsync();
        await consumer.Soon();
        await Connection.Admin.UntilAsync(static at => at.Lag == 0);
    }

    /// <summary>Runs a handler until the group has no lag, and returns the record of each call.</summary>
    private async Task<List<QueueRecord<T>>> DrainAsync<T>(WalrusConnection connection, Action<QueueRecord<T>>? handle = null)
    {
        ConcurrentQueue<QueueRecord<T>> seen = [];
        using CancellationTokenSource stop = new();
        Task consumer = connection.Consumer.ProcessAsync<T>(Topic, Group, HandleAsync, _options, stop.Token);
        await await Task.WhenAny(consumer, Server.TestKit.WaitForGroupAsync(Group, Topic, Wait.Timeout, stop.Token));
        await stop.CancelAsync();
        await consumer.Soon();
        return [.. seen];

        Task HandleAsync(QueueRecord<T> record, CancellationToken cancellationToken)
        {
            seen.Enqueue(record);
            handle?.Invoke(record);
            return Task.CompletedTask;
        }
    }

    /// <summary>No time elapses, and the timer of a lingering accept never fires.</summary>
    private sealed class EndlessLinger : TimeProvider
    {
        private int _lingers;

        public int Lingers => Volatile.Read(ref _lingers);

        public override long GetTimestamp() => 1;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == TimeSpan.FromMilliseconds(50))
            {
                Interlocked.Increment(ref _lingers);
                dueTime = Timeout.InfiniteTimeSpan;
            }

            return base.CreateTimer(callback, state, dueTime, period);
        }
    }

    /// <summary>Timers still fire.</summary>
    private sealed class NoElapsedTime : TimeProvider
    {
        public override long GetTimestamp() => 1;
    }
}
