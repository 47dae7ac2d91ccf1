using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using static Walrus.Cluster.Tests.Scene;
using static Walrus.Node.Tests.Fetching.FetchRig;

namespace Walrus.Node.Tests.Fetching;

/// <summary>Fetch sessions (KIP-227), beyond the recorded cases.</summary>
public sealed class FetchSessionTests
{
    [Fact]
    public async Task Session_WithFullResponses_ServesEveryPartitionInTurn()
    {
        await using FetchRig rig = await StartAsync(1, [On(1), On(1), On(1)]);
        int session = await OpenAsync(rig, 0, 0, 0);
        Array.ForEach([0, 1, 2], partition => rig.Commit(partition, end: 5));

        List<int> served = [];
        for (int epoch = 1; epoch <= 4; epoch++)
        {
            served.AddRange((await rig.FetchAsync(Incremental(session, epoch, LongWait) with { BytesMax = 1 })).WithRecords());
        }

        served.ShouldBe([0, 1, 2, 0]);
    }

    [Fact]
    public async Task Session_WithAForgottenPartition_OmitsItUntilItIsAddedAgain()
    {
        await using FetchRig rig = await StartAsync(1, [On(1), On(1)]);
        int session = await OpenAsync(rig, 0, 0);
        rig.Commit(1, end: 1);

        FetchResponse without = await rig.FetchAsync(Incremental(session, 1, TimeSpan.Zero) with { Forgotten = [(Topic, [1, 9])] });
        FetchResponse with = await rig.FetchAsync(Incremental(session, 2, TimeSpan.Zero, At(1, 0)));

        without.Topics.ShouldBeEmpty();
        with.WithRecords().ShouldBe([1]);
    }

    [Fact]
    public async Task Session_WithAnInvalidPosition_RepeatsTheErrorUntilTheClientCorrectsIt()
    {
        await using FetchRig rig = await StartAsync(1, [On(1)]);
        int session = await OpenAsync(rig, 0);

        FetchResponse first = await rig.FetchAsync(Incremental(session, 1, LongWait, At(0, 0) with { LeaderEpoch = 5 }));
        FetchResponse second = await rig.FetchAsync(Incremental(session, 2, LongWait));
        FetchResponse corrected = await rig.FetchAsync(Incremental(session, 3, TimeSpan.Zero, At(0, 0)));

        new[] { first, second, corrected }.Select(response => response.Partitions().Single().Error)
            .ShouldBe([KafkaError.UnknownLeaderEpoch, KafkaError.UnknownLeaderEpoch, KafkaError.None]);
    }

    [Fact]
    public async Task Session_OfARecreatedTopic_DoesNotKeepTheOldHighWatermark()
    {
        await using FetchRig rig = await StartAsync(1, [On(1)]);
        rig.Commit(0, end: 3);
        int session = await OpenAsync(rig, 3);

        rig.Nodes.Cluster.Do(new DeleteTopic(new TopicId(1)));
        rig.Nodes.Cluster.Do(Create("logs", On(1)));
        rig.Nodes[1].Replicas.Make(new SegmentId(Partition(2), Segment(1)), Offset.Zero);

        FetchedPartition partition = (await rig.FetchAsync(Incremental(session, 1, LongWait))).Partitions().Single();
        (partition.Error, partition.HighWatermark).ShouldBe((KafkaError.OffsetOutOfRange, -1));
        (await rig.FetchAsync(Incremental(session, 2, TimeSpan.Zero, At(0, 0)))).Partitions().Single().HighWatermark.ShouldBe(0);
    }

    [Fact]
    public async Task Session_OpenedWithNamesAndContinuedWithIds_IsRejected()
    {
        await using FetchRig rig = await StartAsync(1, [On(1)]);
        int session = await OpenAsync(rig, 0);

        (await rig.FetchAsync(Incremental(session, 1, LongWait) with { UsesTopicIds = true })).Error
            .ShouldBe(KafkaError.FetchSessionTopicIdError);
    }

    [Fact]
    public async Task Session_BeyondTheNodesLimit_IsServedButNotOpened()
    {
        await using FetchRig rig = await StartAsync(1, [On(1), On(1), On(1)], stateMemoryBytes: 15_000);
        rig.Commit(2, end: 1);

        FetchResponse tooLarge = await rig.FetchAsync(Full(LongWait, 0, 0, 0) with { SessionEpoch = 0 });

        tooLarge.Session.ShouldBe(0);
        tooLarge.WithRecords().ShouldBe([2]);
        rig.Reader.Watermarks.Count.ShouldBe(0);
        await OpenAsync(rig, 0, 0);
    }

    [Fact]
    public async Task Session_WithALongTopicName_CountsItsBytesUntilItCloses()
    {
        await using FetchRig rig = await StartAsync(1, [On(1)], stateMemoryBytes: 300_000);
        FetchRequest request = Full(TimeSpan.Zero, 0) with { SessionEpoch = 0 };

        (await rig.FetchAsync(Named(30_000))).Session.ShouldBe(0);
        rig.Budgets.FetchSessions.Total.Rejections.ShouldBe(1);
        (await rig.FetchAsync(Named(10_000))).Session.ShouldNotBe(0);
        rig.Budgets.FetchSessions.Bytes.ShouldBeGreaterThan(20_000);
        rig.Connection.Close();
        rig.Budgets.FetchSessions.Bytes.ShouldBe(0);

        FetchRequest Named(int length) => request with { Topics = [request.Topics[0] with { Topic = new(Guid.Empty, new('n', length)) }] };
    }

    [Fact]
    public async Task Session_UnusedForAMinute_IsClosed()
    {
        await using FetchRig rig = await StartAsync(1, [On(1)]);
        int session = await OpenAsync(rig, 0);

        rig.Time.Advance(TimeSpan.FromSeconds(59));
        (await rig.FetchAsync(Incremental(session, 1, TimeSpan.Zero))).Error.ShouldBe(KafkaError.None);
        rig.Time.Advance(TimeSpan.FromSeconds(59));
        rig.Reader.Watermarks.Count.ShouldBe(1);
        rig.Time.Advance(TimeSpan.FromSeconds(1));

        rig.Reader.Watermarks.Count.ShouldBe(0);
        (await rig.FetchAsync(Incremental(session, 2, TimeSpan.Zero))).Error.ShouldBe(KafkaError.FetchSessionNotFound);
    }

    private static async Task<int> OpenAsync(FetchRig rig, params long[] offsets)
    {
        int session = (await rig.FetchAsync(Full(TimeSpan.Zero, offsets) with { SessionEpoch = 0 })).Session;
        session.ShouldBePositive();
        return session;
    }
}
