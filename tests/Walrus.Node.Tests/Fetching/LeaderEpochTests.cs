using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Kafka.Librdkafka;
using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests;
using Walrus.Kafka;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Node.Tests.Fetching;

public sealed class LeaderEpochTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Epoch_OfSeveralSegments_EndsWithItsLastSegment(bool endsInAFailover)
    {
        Scene scene = Of(3);
        scene.Does(Create("logs", On(1, 2, 3)));
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, On(1, 2, 3)));
        Epochs.MayBeTruncated(scene.Chain(1), 0).ShouldBeFalse();
        if (endsInAFailover)
        {
            scene.Does(new BeginSeal(Partition(1), Segment(2), Epoch(2), Life(1)));
        }

        scene.Does(Complete(Partition(1), 2, endsInAFailover ? 3 : 2, Life(1), 20, On(2, 1, 3)));

        Epochs.FindEnd(scene.Chain(1), 0, new Offset(30)).ShouldBe((0, new Offset(20)));
        Epochs.MayBeTruncated(scene.Chain(1), 0).ShouldBe(endsInAFailover);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void StaleEpoch_IsFenced_OnlyInAHealthyCluster(bool isPeerDown, bool isFenced)
    {
        ClusterHealth health = ClusterHealth.AllHealthy;
        health = isPeerDown ? health with { Conditions = health.Conditions.Add(new NodeId(2), NodeCondition.Unreachable) } : health;

        Epochs.FencesStale(health).ShouldBe(isFenced);
    }

    [Theory]
    [InlineData("librdkafka", 0, KafkaError.FencedLeaderEpoch)]
    [InlineData("librdkafka", 1, KafkaError.None)]
    [InlineData("apache-kafka-java", 0, KafkaError.None)]
    public async Task Fetch_WhileTheFormerLeaderIsUnreachable_GivesLibrdkafkaNoRecordsOfANewerEpoch(
        string software, int epoch, KafkaError error)
    {
        await using FetchRig rig = await FetchRig.StartAsync(1, [On(3, 1, 2)]);
        rig.Commit(0, 10);
        rig.View.Health = new() { Conditions = ClusterHealth.AllHealthy.Conditions.Add(new NodeId(3), NodeCondition.Unreachable) };
        rig.Nodes.Cluster.Do(new BeginSeal(Partition(1), Segment(1), Epoch(1), Life(1)));
        rig.Nodes.Cluster.Do(Complete(Partition(1), 1, 2, Life(1), 10, On(1, 2)));
        rig.Nodes[1].Replicas.Make(new SegmentId(Partition(1), Segment(2)), new Offset(10));
        rig.Nodes[2].Replicas.Make(new SegmentId(Partition(1), Segment(2)), new Offset(10));
        rig.Commit(0, 12);
        LibrdkafkaClient client = new(Workarounds.None);
        client.Identify(new ApiVersionsRequest(software, "1.0"), "app");
        FetchTopic position = new(FetchRig.Topic, [FetchRig.At(0, 10) with { LeaderEpoch = epoch }]);

        FetchResponse response = await rig.FetchAsync(FetchRig.Full(FetchRig.LongWait) with { Topics = [position] }, client);

        FetchedPartition fetched = response.Partitions().ShouldHaveSingleItem();
        (fetched.Error, fetched.Records.IsEmpty).ShouldBe((error, error != KafkaError.None));
    }

    [Theory]
    [InlineData(0, 0, 10, KafkaError.None, false)]
    [InlineData(0, 0, 11, KafkaError.FencedLeaderEpoch, false)]
    [InlineData(1, 0, 11, KafkaError.None, true)]
    public async Task Fetch_WhileStaleEpochsAreServed_GetsADivergingEpochOnlyWithTheCurrentOne(
        int current, int last, long offset, KafkaError error, bool diverges)
    {
        await using FetchRig rig = await FetchRig.StartAsync(1, [On(1, 2, 3)]);
        rig.Commit(0, 10);
        rig.View.Health = new() { Conditions = ClusterHealth.AllHealthy.Conditions.Add(new NodeId(3), NodeCondition.Unreachable) };
        rig.Nodes.Cluster.Do(new BeginSeal(Partition(1), Segment(1), Epoch(1), Life(1)));
        rig.Nodes.Cluster.Do(Complete(Partition(1), 1, 2, Life(1), 10, On(1, 2, 3)));
        rig.Nodes[1].Replicas.Make(new SegmentId(Partition(1), Segment(2)), new Offset(10));
        rig.Nodes[2].Replicas.Make(new SegmentId(Partition(1), Segment(2)), new Offset(10));
        rig.Commit(0, 12, nodes: [2, 1]);
        FetchPartition position = FetchRig.At(0, offset) with { LeaderEpoch = current, LastEpoch = last };

        FetchResponse response = await rig.FetchAsync(FetchRig.Full(FetchRig.LongWait) with { Topics = [new(FetchRig.Topic, [position])] });

        FetchedPartition fetched = response.Partitions().ShouldHaveSingleItem();
        (fetched.Error, fetched.Diverging is not null).ShouldBe((error, diverges));
    }
}
