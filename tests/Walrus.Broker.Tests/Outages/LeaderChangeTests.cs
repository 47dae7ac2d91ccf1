using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Outages;

/// <summary>What Kafka clients see of a leader change. Each test has its own topic.</summary>
public sealed class LeaderChangeTests(LeaderChangeTests.ThreeNodes nodes) : IClassFixture<LeaderChangeTests.ThreeNodes>
{
    private readonly WalrusCluster _cluster = nodes.Cluster;
    private readonly string _topic = $"orders-{Guid.NewGuid():N}";

    [Fact]
    public async Task Requests_WithAStaleLeaderEpoch_AreFenced()
    {
        int former = await CreateTopicAsync();
        int leader = await MoveLeaderAsync();

        foreach (int node in (int[])[former, leader])
        {
            (await FetchAsync(node, epoch: 0)).Error().ShouldBe(KafkaError.FencedLeaderEpoch);
            (await _cluster.CallAsync(node, "ListOffsets", 7, Partition("'time':-1,'leaderEpoch':0", _topic))).Error()
                .ShouldBe(KafkaError.FencedLeaderEpoch);
            (await _cluster.CallAsync(node, "OffsetForLeaderEpoch", 4, Partition("'epoch':0,'currentEpoch':0", _topic))).Error()
                .ShouldBe(KafkaError.FencedLeaderEpoch);
            (await FetchAsync(node, epoch: await EpochAsync(node))).Error().ShouldBe(KafkaError.None);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Produce_ThatOvertakesAForwardedBatchForLong_IsRetriedInOrder(int overtaken)
    {
        int former = await CreateTopicAsync();
        using KafkaLine toFormer = await _cluster.ConnectAsync(former);
        for (int sequence = 0; sequence < overtaken; sequence++)
        {
            (await CallAsync(toFormer, "Produce", 9, Batch(sequence))).Error().ShouldBe(KafkaError.None);
        }

        using KafkaLine toLeader = await _cluster.ConnectAsync(await MoveLeaderAsync());

        (await CallAsync(toLeader, "Produce", 9, Batch(overtaken + 1))).Error().ShouldBe(KafkaError.NotEnoughReplicas);

        (await CallAsync(toFormer, "Produce", 9, Batch(overtaken))).FirstPartition().Number("base").ShouldBe(overtaken);
        (await CallAsync(toLeader, "Produce", 9, Batch(overtaken + 1))).FirstPartition().Number("base").ShouldBe(overtaken + 1);
    }

    [Fact]
    public async Task Produce_WithALastingGapAfterALeaderChange_GetsKafkasResponseAtTheRetry()
    {
        await CreateTopicAsync();
        using KafkaLine line = await _cluster.ConnectAsync(await MoveLeaderAsync());
        (await CallAsync(line, "Produce", 9, Batch(0))).Error().ShouldBe(KafkaError.None);

        (await CallAsync(line, "Produce", 9, Batch(5))).Error().ShouldBe(KafkaError.NotEnoughReplicas);
        (await CallAsync(line, "Produce", 9, Batch(5))).Error().ShouldBe(KafkaError.OutOfOrderSequence);
    }

    [Theory]
    [InlineData(6)]
    [InlineData(9)]
    public async Task Produce_OfTwoBatchesThatAreRetriedInTurnAfterAGap_GetsKafkasResponseForBoth(int second)
    {
        await CreateTopicAsync();
        using KafkaLine line = await _cluster.ConnectAsync(await MoveLeaderAsync());
        (await CallAsync(line, "Produce", 9, Batch(0))).Error().ShouldBe(KafkaError.None);

        foreach (KafkaError expected in (KafkaError[])[KafkaError.NotEnoughReplicas, KafkaError.OutOfOrderSequence])
        {
            (await CallAsync(line, "Produce", 9, Batch(5))).Error().ShouldBe(expected);
            (await CallAsync(line, "Produce", 9, Batch(second))).Error().ShouldBe(expected);
        }

        (await CallAsync(line, "Produce", 9, Batch(1))).Error().ShouldBe(KafkaError.None);
        (await CallAsync(line, "Produce", 9, Batch(3))).Error().ShouldBe(KafkaError.NotEnoughReplicas);
    }

    private string Batch(int sequence) =>
        $"'acks':-1,{Partition($"'records':{{'producer':7,'epoch':0,'sequence':{sequence},'records':[{{'v':'x'}}]}}", _topic)}";

    private Task<JsonNode> FetchAsync(int node, long epoch) => _cluster.CallAsync(
        node, "Fetch", 12, $"'maxBytes':9999,{Partition($"'offset':0,'leaderEpoch':{epoch},'maxBytes':9999", _topic)}");

    private async Task<long> EpochAsync(int node) =>
        (await _cluster.CallAsync(node, "Metadata", 9, $"'topics':[{{'name':'{_topic}'}}]")).FirstPartition().Number("leaderEpoch");

    private async Task<int> CreateTopicAsync()
    {
        await using WalrusClient client = new(new WalrusClientOptions { Address = _cluster.AddressOf(1) });
        await client.CreateTopicAsync(_topic);
        await Task.WhenAll(Enumerable.Range(1, _cluster.Nodes).Select(node => _cluster.CommandAsync(node, $"STATE {_topic}")));
        return await _cluster.LeaderOfAsync(_topic);
    }

    /// <summary>Moves the leader, and waits until every node knows of the change.</summary>
    private async Task<int> MoveLeaderAsync()
    {
        int leader = await _cluster.MoveLeaderAsync(_topic);
        await Task.WhenAll(Enumerable.Range(1, _cluster.Nodes).Select(node => UntilAsync(async () => await EpochAsync(node) > 0)));
        return leader;
    }

    public sealed class ThreeNodes : IAsyncLifetime
    {
        public WalrusCluster Cluster { get; private set; } = null!;

        public async Task InitializeAsync() => Cluster = await WalrusCluster.StartAsync();

        public async Task DisposeAsync() => await Cluster.DisposeAsync();
    }
}
