using System.Text.Json;
using Walrus.Broker.Frontends.Http.Monitoring;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using GroupKey = Walrus.Broker.Frontends.Http.Monitoring.GroupKey;

namespace Walrus.Node.Tests.Http;

/// <summary>What the node makes of the figures of all nodes, and what it remembers of lag.</summary>
public sealed class LagHistoryTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch.AddYears(50);

    private NodeFixture _node = null!;
    private ClusterMetadata _state = null!;
    private TopicId _topic;

    public async ValueTask InitializeAsync()
    {
        _node = await NodeFixture.StartAsync();
        using RawConnection client = await _node.ConnectAsync();
        (await client.AskAsync("REGISTER orders 2")).ShouldBe("OK");
        _state = _node.Part.View.State;
        _topic = _state.FindTopic(new TopicName("orders"))!.Id;
    }

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public void Sample_OfAGroup_CountsWhatIsNotDoneWith()
    {
        ClusterSample sample = Sample(Start, [100, 50], [0, 40, 10, 3], before: null);

        GroupSample group = sample.Groups.ShouldHaveSingleItem();
        group.Lag.ShouldBe(50 + 50); // 100 less 40 less the 10 above them; nothing is known of partition 1, which is read from its start.
        group.Partitions[0].ShouldBe(new PartitionLag(0, 40, 100, 50, 3));
        sample.SumOf(_topic).ShouldBe(150);
        sample.RateOf(_topic).ShouldBeNull();
    }

    [Fact]
    public void Sample_WhenANodeIsSilent_KeepsWhereItsPartitionsWere()
    {
        ClusterSample before = Sample(Start, [100, 50], [], before: null);
        ClusterSample after = ClusterSample.Of(Start.AddSeconds(1), _state, new Dictionary<NodeId, NodeStats>(), before);

        after.EndOf(new PartitionId(_topic, new PartitionNumber(0))).Value.ShouldBe(100);
        after.RateOf(_topic).ShouldBe(0);
        Sample(Start.AddSeconds(3), [130, 50], [], before).RateOf(_topic).ShouldBe(10);
    }

    [Fact]
    public void BehindOf_AGroup_SaysWhenTheTopicWasThere()
    {
        LagHistory history = new();
        ClusterSample? sample = null;
        for (int minute = 0; minute <= 10; minute++)
        {
            sample = Sample(Start.AddMinutes(minute), [100 * minute, 0], [0, 50, 0, 0], sample);
            history.Add(sample);
        }

        // 50 entries were there after the first minute: the last look before that counts.
        history.BehindOf(sample!.Groups[0], sample).ShouldBe(TimeSpan.FromMinutes(10));
        ClusterSample later = Sample(Start.AddMinutes(10), [1000, 0], [0, 700, 0, 0], sample);
        history.BehindOf(later.Groups[0], later).ShouldBe(TimeSpan.FromMinutes(3));
        ClusterSample done = Sample(Start.AddMinutes(10), [1000, 0], [0, 1000, 0, 0], sample);
        history.BehindOf(done.Groups[0], done).ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public void History_AfterMoreThanAnHour_KeepsTheNewestPoints()
    {
        LagHistory history = new();
        int looks = LagHistory.PointsMax + 7;
        for (int look = 0; look < looks; look++)
        {
            history.Add(Sample(Start + (look * LagHistory.LagInterval), [look, 0], [0, 0, 0, 0], before: null));
        }

        GroupKey key = new(_topic, "billing", IsKafka: false);
        history.Of(key, LagHistory.PointsMax).ShouldBe(Enumerable.Range(7, LagHistory.PointsMax).Select(lag => (long?)lag));
        history.Of(key, 36)[^1].ShouldBe(looks - 1);
        history.Times(36).Count.ShouldBe(history.Of(key, 36).Count);
        history.Of(key with { Name = "other" }, 5).ShouldAllBe(lag => lag == null);
    }

    [Fact]
    public void Figures_AsNodesSendThem_ComeBackTheSame()
    {
        NodeStats sent = new() { Ends = [1, 0, 1L << 60], Groups = [new GroupStats("billing", 1, false, null, [0, 40, 10, 3])] };
        NodeStats? read = JsonSerializer.Deserialize(
            JsonSerializer.SerializeToUtf8Bytes(sent, NodeStatsJson.Default.NodeStats), NodeStatsJson.Default.NodeStats);
        read!.Ends.ShouldBe(sent.Ends);
        read.Groups.ShouldHaveSingleItem().Places.ShouldBe(sent.Groups[0].Places);
    }

    private ClusterSample Sample(DateTimeOffset at, long[] ends, long[] places, ClusterSample? before) => ClusterSample.Of(
        at,
        _state,
        new Dictionary<NodeId, NodeStats>
        {
            [new NodeId(1)] = new()
            {
                Ends = [.. ends.SelectMany((end, number) => new[] { _topic.Value, number, end })],
                Groups = places.Length == 0 ? [] : [new GroupStats("billing", _topic.Value, IsKafka: false, Members: null, places)],
            },
        },
        before);
}
