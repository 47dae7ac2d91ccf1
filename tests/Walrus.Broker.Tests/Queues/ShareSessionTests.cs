using System.Text.Json.Nodes;
using Walrus.Broker.Tests.Outages;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

public sealed class ShareSessionTests : IAsyncLifetime
{
    private const string Accept = "1";

    private WalrusBroker _broker = null!;
    private WalrusClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        _client = Connect(_broker.Address);
        await _client.SetAsync("share.auto.offset.reset=earliest");
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Acknowledgements_OnASecondConnection_ApplyAndCloseTheSession()
    {
        await _client.AddAsync("accepted", "accepted while closing", "released");
        using ShareLine fetching = await ShareLine.OpenAsync(_broker.Address);
        using ShareLine other = await ShareLine.OpenAsync(_broker.Address);
        await fetching.FetchAsync();

        other.Epoch = fetching.Epoch;
        (await other.AcknowledgeAsync(0, 0, Accept)).Error().ShouldBe(KafkaError.None);
        (await fetching.FetchAsync()).Error().ShouldBe(KafkaError.InvalidShareSessionEpoch);
        other.Epoch = -1;
        (await other.AcknowledgeAsync(1, 1, Accept)).Error().ShouldBe(KafkaError.None);

        (await fetching.FetchAsync()).Error().ShouldBe(KafkaError.ShareSessionNotFound);
        (await _client.NextAsync()).ShouldHaveSingleItem().Data.Text.ShouldBe("released");
    }

    [Fact]
    public async Task Acknowledgement_DuringALongPollOfItsSession_DoesNotWaitForIt()
    {
        await _client.AddAsync("first");
        using ShareLine fetching = await ShareLine.OpenAsync(_broker.Address);
        using ShareLine other = await ShareLine.OpenAsync(_broker.Address);
        await fetching.FetchAsync();
        Task<JsonNode> poll = fetching.FetchAsync(waitMs: int.MaxValue);

        // The epoch is invalid until the broker has read the long poll.
        await WireCluster.UntilAsync(async () =>
        {
            other.Epoch = fetching.Epoch;
            return (await other.AcknowledgeAsync(0, 0, Accept)).Error() == KafkaError.None;
        });

        await _client.AddAsync("second");
        (await poll).FirstPartition()["acquired"]![0]!.Number("first").ShouldBe(1);
    }

    [Theory]
    [InlineData(Accept)]
    [InlineData("3")]
    public async Task Acknowledgement_AfterItsLockHasExpired_IsRejected(string type)
    {
        await _client.SetAsync("share.record.lock.duration.ms=10");
        await _client.AddAsync("slow");
        using ShareLine share = await ShareLine.OpenAsync(_broker.Address);
        await share.FetchAsync();

        // This long poll finds no record, and outlasts the lock.
        await _client.ReceiveBatchAsync(Dead, "idle", 1, TimeSpan.FromHours(1), wait: TimeSpan.FromMilliseconds(50));

        (await share.AcknowledgeAsync(0, 0, type)).Error().ShouldBe(KafkaError.InvalidRecordState);
        (await _client.NextAsync()).ShouldHaveSingleItem().Count.ShouldBe(2);
    }

    [Fact]
    public async Task Records_AfterTheTopicsTimestampTypeHasChanged_KeepTheirOwn()
    {
        foreach (string type in (string[])["CreateTime", "LogAppendTime", "CreateTime"])
        {
            string change = $"'resources':[{{'type':2,'name':'{Topic}','configs':[{{'name':'message.timestamp.type','value':'{type}'}}]}}]";
            using KafkaLine line = await KafkaLine.ConnectAsync(System.Net.IPEndPoint.Parse(_broker.Address));
            (await WireCluster.CallAsync(line, "IncrementalAlterConfigs", 1, change)).Error().ShouldBe(KafkaError.None);
            string batch = WireCluster.Partition("'records':{'records':[{'v':'x'}]}", Topic);
            (await WireCluster.CallAsync(line, "Produce", 9, $"'acks':-1,{batch}")).Error().ShouldBe(KafkaError.None);
        }

        using ShareLine share = await ShareLine.OpenAsync(_broker.Address);
        JsonArray batches = (await share.FetchAsync()).FirstPartition()["records"]!.AsArray();

        batches.Select(static batch => batch!["attributes"]?.ToString() ?? "0").ShouldBe(["0", "8", "0"]);
    }
}
