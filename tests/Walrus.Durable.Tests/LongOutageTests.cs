using System.Globalization;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Durable.Forwarding;
using Walrus.Durable.Kafka;
using Walrus.Durable.Outbox;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Durable.Tests;

/// <summary>A broker stores entries, its answer is lost, and it stays out of reach for longer than it remembers producers.</summary>
public sealed class LongOutageTests : IDisposable
{
    private const string Topic = "numbers";

    private static readonly KafkaTimeouts Short = new(LateMax: TimeSpan.FromMilliseconds(200), SilenceMax: TimeSpan.FromSeconds(3));

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public Task Entries_ToWalrusThatHasForgottenTheProducer_ArriveOnceAndInOrder() => OutageAsync("walrus", 2_000);

    [Theory]
    [Trait("Run", "long")]
    [InlineData("walrus")]
    [InlineData("kafka")]
    public Task ManyEntries_ToABrokerThatHasForgottenTheProducer_ArriveOnceAndInOrder(string protocol) => OutageAsync(protocol, 100_000);

    /// <summary>
    /// Its number is 0, as that of a new producer's first batch: the broker does not notice that it has forgotten anything.
    /// </summary>
    [Fact]
    public async Task FirstBatch_ThatABrokerStoredAndForgot_IsNotStoredAgain()
    {
        await using ForgetfulBroker broker = await ForgetfulBroker.StartAsync(_folder.File("broker"));
        await broker.Client.RegisterAsync(Topic);
        DurableProducerOptions options = Options(broker);
        await using (DurableProducer killed =
            await DurableProducer.OpenAsync(options, log => new AnswerLosing(new WalrusTarget(options, log)), CancellationToken.None))
        {
            await killed.PutAsync(Topic, "first");
            await UntilAsync(async () => await EndAsync(broker) > 0);
        }

        await broker.ForgetAsync(Topic);
        await using DurableProducer next = await DurableProducer.OpenAsync(options);
        await next.PutAsync(Topic, "second");
        await next.FlushAsync().WaitAsync(Wait.Timeout);

        (await NumbersAsync(broker)).ShouldBe([0, 1]);
    }

    /// <summary>What a killed program had noted may lag by many batches behind what has arrived.</summary>
    [Fact]
    public async Task Entries_ThatALookFindsBeyondItsBatch_AreNotSentAgain()
    {
        const int Found = 1_200;
        FindingTarget target = new(Found);
        await using DurableProducer producer = await DurableProducer.OpenAsync(
            new DurableProducerOptions { Directory = _folder.File("outbox") }, _ => target, CancellationToken.None);
        await PutAsync(producer, Found + 300);

        target.Looked.SetResult();
        await producer.FlushAsync().WaitAsync(Wait.Timeout);

        target.Sent.ShouldBe(Enumerable.Range(Found, 300).Select(static number => (long)number));
    }

    private static Task PutAsync(DurableProducer producer, int count) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(_ => producer.PutAsync(Topic, "x").AsTask()));

    private static async Task<long?> EndAsync(ForgetfulBroker broker) => (await broker.Client.StateAsync(Topic)).Partitions[0].EndOffset;

    private static async Task<List<long>> NumbersAsync(ForgetfulBroker broker)
    {
        List<long> numbers = [];
        await foreach (LogEntry entry in broker.Client.ReadAsync(Topic, ReadFrom.Start))
        {
            numbers.AddRange(
                entry.Data.FindHeader(DurableProducer.EntryHeader) is { } header
                    ? [long.Parse(header.Split(':')[1], CultureInfo.InvariantCulture)]
                    : []);
        }

        return numbers;
    }

    private static async Task UntilAsync(Func<Task<bool>> isSo)
    {
        using CancellationTokenSource patience = new(Wait.Timeout);
        using PeriodicTimer look = new(TimeSpan.FromMilliseconds(10));
        while (!await isSo())
        {
            await look.WaitForNextTickAsync(patience.Token);
        }
    }

    private DurableProducerOptions Options(ForgetfulBroker broker) =>
        new() { Directory = _folder.File("outbox"), Address = broker.Proxy.EndPoint.ToString() };

    private async Task OutageAsync(string protocol, int count)
    {
        await using ForgetfulBroker broker = await ForgetfulBroker.StartAsync(_folder.File("broker"));
        await broker.Client.RegisterAsync(Topic);
        DurableProducerOptions options = Options(broker);
        await using DurableProducer producer = protocol == "kafka"
            ? await DurableKafka.OpenAsync(options, new ClientConfig { BootstrapServers = options.Address }, Short, CancellationToken.None)
            : await DurableProducer.OpenAsync(options);
        await PutAsync(producer, count / 2);
        await producer.FlushAsync().WaitAsync(Wait.Timeout);

        broker.Proxy.Set(ProxyFault.None, ProxyFault.Hold);
        await PutAsync(producer, count / 2);
        await UntilAsync(async () => await EndAsync(broker) > count / 2);
        broker.Proxy.Set(ProxyFault.Drop, ProxyFault.Drop);
        broker.Proxy.Cut();
        await UntilAsync(() =>
            Task.FromResult(
                protocol == "kafka"
                    ? producer.Problem?.StartsWith("partition 0", StringComparison.Ordinal) == true
                    : producer.Problem is not null));
        await broker.ForgetAsync(Topic);
        broker.Proxy.Heal();
        broker.Proxy.Cut();
        await producer.FlushAsync().WaitAsync(Wait.Timeout);

        List<long> arrived = await NumbersAsync(broker);
        arrived.Count.ShouldBe(count);
        arrived.Where(static (number, place) => number != place).ShouldBeEmpty();
    }

    /// <summary>Sends its first batch, and never hears what became of it.</summary>
    private sealed class AnswerLosing(IDurableTarget inner) : IDurableTarget
    {
        public Task<Route> FindRouteAsync(TopicName topic, CancellationToken cancellationToken) =>
            inner.FindRouteAsync(topic, cancellationToken);

        public Task<LaneState> BeginAsync(
            TargetPartition place, LaneState? state, long first, bool needsRescan, CancellationToken cancellationToken) =>
            inner.BeginAsync(place, state, first, needsRescan, cancellationToken);

        public async Task<LaneState> SendAsync(
            TargetPartition place, LaneState state, IReadOnlyList<StoredEntry> entries, CancellationToken cancellationToken)
        {
            _ = await inner.SendAsync(place, state, entries, cancellationToken);
            throw new TargetException("the answer is lost");
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    /// <summary>Finds that entries below a number have arrived, once the test lets it.</summary>
    private sealed class FindingTarget(long found) : IDurableTarget
    {
        public TaskCompletionSource Looked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public List<long> Sent { get; } = [];

        public Task<Route> FindRouteAsync(TopicName topic, CancellationToken cancellationToken) => Task.FromResult(new Route(1, default));

        public async Task<LaneState> BeginAsync(
            TargetPartition place, LaneState? state, long first, bool needsRescan, CancellationToken cancellationToken)
        {
            await Looked.Task;
            return new LaneState(found, found);
        }

        public Task<LaneState> SendAsync(
            TargetPartition place, LaneState state, IReadOnlyList<StoredEntry> entries, CancellationToken cancellationToken)
        {
            Sent.AddRange(entries.Select(static entry => entry.Number));
            return Task.FromResult(state with { Next = entries[^1].Number + 1 });
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
