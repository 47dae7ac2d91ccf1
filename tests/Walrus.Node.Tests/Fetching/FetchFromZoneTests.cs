using Walrus.Broker.Frontends.Kafka.Fetching;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests;
using Walrus.Kafka;
using static Walrus.Cluster.Tests.Scene;
using static Walrus.Node.Tests.Fetching.FetchRig;

namespace Walrus.Node.Tests.Fetching;

public sealed class FetchFromZoneTests
{
    private static readonly FetchRequest FromZoneB = Full(LongWait, 0) with { Rack = "b" };

    [Theory]
    [InlineData(1, "b", 0, 2)]
    [InlineData(3, "b", 0, 2)]
    [InlineData(1, "a", 0, null)]
    [InlineData(4, "b", 0, null)]
    [InlineData(1, "unknown", 0, null)]
    [InlineData(1, "b", 2, null)]
    [InlineData(1, "a", 1, null)]
    [InlineData(2, "b", 2, 1)]
    [InlineData(4, "b", 4, 2)]
    public void Select_ForAConsumerWithARack_PrefersAHealthyReplicaInItsZone(int own, string rack, int unhealthy, int? expected)
    {
        Scene scene = InZones("abcb");
        scene.Does(Create("logs", On(1, 2, 3)));
        NodeId? chosen = ReadReplicaSelector.Select(scene.State, new(own), scene.Chain(1).Last, rack, node => node.Value != unhealthy);
        (chosen?.Value).ShouldBe(expected);
    }

    [Fact]
    public async Task Fetch_ThatReturnsAfterARedirect_IsServedAndLaterRedirectedAgain()
    {
        await using FetchRig rig = await StartAsync(1, [On(1, 2, 3)], racks: "abc");
        rig.Commit(0, end: 2);

        FetchedPartition first = (await rig.FetchAsync(FromZoneB)).Partitions()[0];
        FetchedPartition second = (await rig.FetchAsync(FromZoneB)).Partitions()[0];

        (first.Error, first.PreferredReadReplica, first.HighWatermark, first.Records.IsEmpty).ShouldBe((KafkaError.None, 2, 2, true));
        (second.PreferredReadReplica, second.Records.IsEmpty).ShouldBe((-1, false));
        rig.Time.Advance(RecentRedirects.Interval);
        rig.Connection.Redirects.TryAdd(Partition(1), new NodeId(2), -1, rig.Time).ShouldBeTrue();
    }

    [Fact]
    public async Task Fetch_OutOfRange_IsNotRedirected()
    {
        await using FetchRig rig = await StartAsync(1, [On(1, 2, 3)], racks: "abc");
        FetchedPartition response = (await rig.FetchAsync(Full(LongWait, 9) with { Rack = "b" })).Partitions()[0];
        (response.Error, response.PreferredReadReplica).ShouldBe((KafkaError.OffsetOutOfRange, -1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Fetch_OnANodeWithoutAReplica_ReadsFromItsOwnZone(bool isSealed)
    {
        await using FetchRig rig = await StartAsync(3, [On(1, 2)], racks: "abb");
        rig.Commit(0, end: 2);
        if (isSealed)
        {
            rig.Nodes[3].Replicas.Make(new SegmentId(Partition(1), Segment(2)), new Offset(2));
            rig.Nodes.Cluster.Do(Complete(Partition(1), 1, 1, Life(1), 2, On(3)));
        }

        (await rig.FetchAsync(FromZoneB)).WithRecords().ShouldBe([0]);
        (await rig.FetchAsync(FromZoneB)).WithRecords().ShouldBe([0]);

        (rig.Nodes[1].Replicas.Reads, rig.Nodes[2].Replicas.Reads).ShouldBe((0, 2));
    }
}
