using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using static Walrus.Cluster.Tests.Scene;
using static Walrus.Node.Tests.Fetching.FetchRig;

namespace Walrus.Node.Tests.Fetching;

/// <summary>When a Fetch responds.</summary>
public sealed class FetchWaitTests
{
    [Fact]
    public async Task MinBytes_OverSeveralPartitions_RespondsWhenTheirSumIsReached()
    {
        await using FetchRig rig = await StartAsync(1, [On(1), On(1), On(1)]);
        rig.Commit(0, end: 1, bytes: 1_000);
        Task<FetchResponse> waiting = rig.FetchAsync(Full(LongWait, 0, 0, 0) with { BytesMin = 2_500 });

        await CommitAndAwaitSleepAsync(rig, partition: 1, end: 1);
        waiting.IsCompleted.ShouldBeFalse();
        rig.Budget.Used.ShouldBe(0, "a waiting request holds no buffers");
        rig.Commit(0, end: 2, bytes: 1_000);

        FetchResponse response = await waiting;
        response.WithRecords().ShouldBe([0, 1]);
        response.Partitions().Sum(partition => partition.Records.Length).ShouldBeGreaterThan(3_000);
    }

    [Fact]
    public async Task MinBytes_NotReachedAlthoughEveryPartitionHasRecords_RespondsAtTheDeadline()
    {
        await using FetchRig rig = await StartAsync(1, [On(1), On(1)]);
        rig.Commit(0, end: 1);
        rig.Commit(1, end: 1);

        Task<FetchResponse> waiting = rig.FetchAsync(Full(TimeSpan.FromMilliseconds(500), 0, 0) with { BytesMin = 10_000 });

        waiting.IsCompleted.ShouldBeFalse();
        rig.Time.Advance(TimeSpan.FromMilliseconds(500));
        (await waiting).WithRecords().ShouldBe([0, 1]);
    }

    [Fact]
    public async Task Fetch_BesideASlowRead_RespondsWithoutIt_AndUsesItsResultLater()
    {
        await using FetchRig rig = await StartAsync(1, [On(2), On(1)]);
        await rig.FetchAsync(Full(TimeSpan.Zero, 0, 0));
        TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        rig.Peers.ReadGate = gate.Task;
        rig.Commit(0, end: 1);
        rig.Commit(1, end: 1);
        await Wait.UntilAsync(() => rig.Reader.Watermarks.Find(Partition(1))?.HighWatermark.Value == 1);

        Task<FetchResponse> first = rig.FetchAsync(Full(LongWait, 0, 0));
        await AdvanceUntilResponseAsync(rig, first, TimeSpan.FromMilliseconds(50));
        (await first).WithRecords().ShouldBe([1]);
        gate.SetResult();
        FetchResponse second = await rig.FetchAsync(Full(LongWait, 0, 1));

        (await first).Partitions()[0].Error.ShouldBe(KafkaError.None);
        second.WithRecords().ShouldBe([0]);
        rig.Nodes[2].Replicas.Reads.ShouldBe(1);
        await Wait.UntilAsync(() => rig.Budget.Used == 0);
    }

    [Fact]
    public async Task Fetch_WithRoomForOneBatch_PrefersTheFirstPartition_EvenIfItIsConfirmedLater()
    {
        await using FetchRig rig = await StartAsync(1, [On(2), On(1)]);
        TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        rig.Peers.EndGate = gate.Task;
        rig.Commit(0, end: 1);
        rig.Commit(1, end: 1);

        Task<FetchResponse> fetching = rig.FetchAsync(Full(LongWait, 0, 0) with { BytesMax = 1 });
        gate.SetResult();

        (await fetching).WithRecords().ShouldBe([0]);
    }

    [Fact]
    public async Task Fetch_AfterNotLeader_DoesNotUseTheEarlierConfirmation()
    {
        await using FetchRig rig = await StartAsync(2, [On(1, 2), On(2)]);
        TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        rig.Peers.EndResponseGate = gate.Task;
        rig.Commit(1, end: 1);
        Task<FetchResponse> first = rig.FetchAsync(Full(LongWait, 0, 0));
        await Wait.UntilAsync(() => rig.Peers.EndResponses == 1);
        await AdvanceUntilResponseAsync(rig, first, ((IClusterView)rig.View).Timeouts.Failure);
        (await first).Partitions()[0].Error.ShouldBe(KafkaError.NotLeader);
        rig.Commit(0, end: 1, nodes: [1]);
        await Wait.UntilAsync(() => rig.Reader.Watermarks.Find(Partition(1))?.HighWatermark.Value == 1);
        rig.Commit(0, end: 2, nodes: [1]); // The follower's next poll is a second away.

        gate.SetResult();

        (await rig.FetchAsync(Full(LongWait, 0, 1))).Partitions()[0].HighWatermark.ShouldBe(2);
    }

    [Fact]
    public async Task Fetch_BesideALeaderThatRespondsWithinTheFailureTimeout_HasNoError()
    {
        await using FetchRig rig = await StartAsync(1, [On(2), On(1)]);
        TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        rig.Peers.EndGate = gate.Task;
        rig.Commit(1, end: 1);
        Task<FetchResponse> fetching = rig.FetchAsync(Full(LongWait, 0, 0));

        int sleeps = rig.Timers.Created;
        rig.Time.Advance(TimeSpan.FromSeconds(1));
        await Wait.UntilAsync(() => fetching.IsCompleted || rig.Timers.Created > sleeps);
        gate.SetResult();

        (await fetching).Partitions().ShouldAllBe(partition => partition.Error == KafkaError.None);
    }

    [Fact]
    public async Task Fetch_BesideASilentLeader_IsDelayedOnlyOnce()
    {
        await using FetchRig rig = await StartAsync(1, [On(2), On(1)]);
        rig.Peers.EndGate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously).Task;
        rig.Commit(1, end: 1);

        Task<FetchResponse> first = rig.FetchAsync(Full(LongWait, 0, 0));
        await AdvanceUntilResponseAsync(rig, first, ((IClusterView)rig.View).Timeouts.Failure);
        (await first).WithRecords().ShouldBe([1]);
        rig.Commit(1, end: 2);
        FetchResponse second = await rig.FetchAsync(Full(LongWait, 0, 1));

        second.WithRecords().ShouldBe([1]);
        second.Partitions()[0].Error.ShouldBe(KafkaError.NotLeader);
    }

    [Fact]
    public async Task Fetch_OfManyBacklogs_ReadsThemAll_WithinTheResponseLimit()
    {
        await using FetchRig rig = await StartAsync(1, Enumerable.Repeat(On(1), 10));
        for (int partition = 0; partition < 10; partition++)
        {
            rig.Commit(partition, end: 100, bytes: 100);
        }

        FetchResponse all = await rig.FetchAsync(Full(LongWait, new long[10]));
        int limit = all.Partitions()[0].Records.Length * 5 / 2;
        FetchResponse limited = await rig.FetchAsync(Full(LongWait, new long[10]) with { BytesMax = limit });

        all.WithRecords().ShouldBe(Enumerable.Range(0, 10));
        limited.Partitions().Take(2).ShouldAllBe(partition => partition.Records.Length == all.Partitions()[0].Records.Length);
        limited.WithRecords().ShouldContain(2);
        limited.Partitions().Sum(partition => partition.Records.Length).ShouldBeLessThanOrEqualTo(limit);
        rig.Budget.Used.ShouldBe(0);
    }

    [Fact]
    public async Task Fetch_OnAFollowerWhoseReplicationHasStalled_GetsTheLeadersRecords()
    {
        await using FetchRig rig = await StartAsync(2, [On(1, 2)]);
        await rig.FetchAsync(Full(TimeSpan.Zero, 0));
        await Wait.UntilAsync(() => rig.Peers.Listed == 1);

        Task<FetchResponse> waiting = rig.FetchAsync(Full(LongWait, 0));
        rig.Commit(0, end: 1, nodes: [1]);

        (await waiting).WithRecords().ShouldBe([0]);
    }

    [Fact]
    public async Task Fetch_FirstOnALaggingFollower_ReportsTheLeadersHighWatermark()
    {
        await using FetchRig rig = await StartAsync(2, [On(1, 2)]);
        rig.Commit(0, end: 2);
        rig.Commit(0, end: 5, nodes: [1]);

        (await rig.FetchAsync(Full(TimeSpan.Zero, 0))).Partitions()[0].HighWatermark.ShouldBe(5);
    }

    [Fact]
    public async Task Fetch_OnADeposedLeaderWithStaleMetadata_IsRejectedWithinTenSeconds()
    {
        await using FetchRig rig = await StartAsync(1, [On(1, 2)]);
        rig.ReachesMetadataLeader = false;
        await rig.FetchAsync(Full(TimeSpan.Zero, 0));
        rig.Nodes[2].Replicas[new SegmentId(Partition(1), Segment(1))].Promised = Epoch(9);

        (await rig.FetchAsync(Full(TimeSpan.Zero, 0))).Partitions()[0].Error.ShouldBe(KafkaError.None);
        rig.Time.Advance(MetadataLease.Duration);
        Task<FetchResponse> rejected = rig.FetchAsync(Full(TimeSpan.Zero, 0));
        rig.Time.Advance(ClusterTimeouts.EndWaitMax);

        (await rejected).Partitions()[0].Error.ShouldBe(KafkaError.NotLeader);
        (MetadataLease.Duration + ClusterTimeouts.EndWaitMax).ShouldBeLessThan(TimeSpan.FromSeconds(10));
    }

    [Fact]
    public async Task Fetch_WhileItsTopicIsDeleted_RespondsAtOnce()
    {
        await using FetchRig rig = await StartAsync(1, [On(1)]);
        Task<FetchResponse> waiting = rig.FetchAsync(Full(LongWait, 0));

        rig.Nodes.Cluster.Do(new DeleteTopic(new TopicId(1)));

        (await waiting).Partitions()[0].Error.ShouldBe(KafkaError.UnknownTopicOrPartition);
    }

    /// <summary>
    /// Advances the clock once for each sleep of the request. A request that is awake during a step arms its timer only after that step.
    /// </summary>
    private static Task AdvanceUntilResponseAsync(FetchRig rig, Task<FetchResponse> request, TimeSpan step)
    {
        int sleeps = 0;
        return Wait.UntilAsync(() =>
        {
            if (!request.IsCompleted && rig.Timers.Created > sleeps)
            {
                sleeps = rig.Timers.Created;
                rig.Time.Advance(step);
            }

            return request.IsCompleted;
        });
    }

    private static Task CommitAndAwaitSleepAsync(FetchRig rig, int partition, long end)
    {
        int sleeps = rig.Timers.Created;
        rig.Commit(partition, end, bytes: 1_000);
        return Wait.UntilAsync(() => rig.Timers.Created > sleeps);
    }
}
