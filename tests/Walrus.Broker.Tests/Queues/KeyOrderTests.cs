using Walrus.Broker.Tests.Outages;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

public sealed class KeyOrderTests : IAsyncLifetime
{
    private WalrusBroker _broker = null!;
    private WalrusClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        _client = Connect(_broker.Address);
        await _client.SetAsync("walrus.share.order=key", "share.auto.offset.reset=earliest", DeadLetters);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Record_InBackoff_DelaysOnlyItsKeyUntilItIsDeleted()
    {
        await _client.SetAsync("walrus.share.backoff.ms=900000", "share.partition.max.record.locks=4");
        await SeedAsync("a", "b", "a", "b", "a");
        IReadOnlyList<Delivery> first = await ExpectAsync(0, 1);
        await first[0].ReleaseAsync();
        await first[1].AckAsync();

        await ExpectAsync(3);

        WaitingRecordsDocument waiting = (await _client.GroupAsync(Topic, Group)).Partitions[0].Waiting.ShouldNotBeNull();
        waiting.Keys.ShouldBe([new BlockedKeyDocument(Offset: 0, DeliveryCount: 1, Waiting: 2)]);
        (await WalrusCli.RunAsync("groups", "describe", Group, "--addr", _broker.Address))
            .ShouldMention("ordered by key", "2 waiting", "BEHIND OFFSET", "lock limit");
        await _client.DeleteRecordsAsync(new(Topic, new LogPosition(LogPositionKind.Offset, 3)));
        await ExpectAsync(4);
    }

    [Fact]
    public async Task Record_ThatAShareConsumerRejects_FreesItsKeyAfterItsDeadLetter()
    {
        await SeedAsync("a", "a", null, null);
        using ShareLine share = await ShareLine.OpenAsync(_broker.Address);
        (await share.FetchAsync()).FirstPartition()["acquired"]!.AsArray().Select(run => (run!.Number("first"), run!.Number("last")))
            .ShouldBe([(0, 0), (2, 3)]);
        await ExpectAsync();

        await share.AcknowledgeAsync(0, 0, "3");

        (await share.FetchAsync(waitMs: 20_000)).FirstPartition()["acquired"]![0]!.Number("first").ShouldBe(1);
        (await _client.ReadAllAsync(Dead)).ShouldHaveSingleItem();
    }

    [Fact]
    public async Task WaitingRecords_BeyondTheCache_AreReadAgain()
    {
        string[] values = [.. Enumerable.Range(0, 24).Select(static number => new string((char)('a' + number), 500_000))];
        await _broker.TestKit.SeedAsync(Topic, values.Select(static value => new WalrusRecord("a", value)));

        foreach ((int offset, string value) in values.Index())
        {
            Delivery delivery = (await ExpectAsync(offset))[0];
            await ExpectAsync();
            delivery.Data.Text.ShouldBe(value);
            await delivery.AckAsync();
        }
    }

    [Fact]
    public async Task Take_FromAnOrderedQueue_IsRejected() =>
        (await Should.ThrowAsync<ServerErrorException>(() => _client.TakeAsync(Topic, Group).ToListAsync().AsTask()))
            .Message.ShouldMention("walrus.share.order", "RECEIVE");

    private async Task SeedAsync(params string?[] keys) =>
        await _broker.TestKit.SeedAsync(Topic, keys.Select(static key => new WalrusRecord(key, "job")));

    private async Task<IReadOnlyList<Delivery>> ExpectAsync(params long[] offsets)
    {
        IReadOnlyList<Delivery> received = await _client.NextAsync();
        received.Select(static one => (one.Offset, one.Count)).ShouldBe(offsets.Select(static offset => (offset, 1)));
        return received;
    }
}
