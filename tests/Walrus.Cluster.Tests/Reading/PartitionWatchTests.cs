using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Failover;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Reading;

/// <summary>Node 1 leads both partitions, node 2 follows, and node 3 has no replica.</summary>
public sealed class PartitionWatchTests
{
    private static readonly PartitionId Busy = Partition(1, 1);
    private static readonly SegmentId BusySegment = new(Busy, Segment(1));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Watch_AfterACommitOnTheLeader_ReportsOnlyThatPartition(int node)
    {
        await using TestNodes nodes = await StartAsync();
        using PartitionWatch watch = WatchBoth(nodes[node]);

        nodes[1].Replicas.Commit(BusySegment, new Offset(3));

        await watch.Changed.Soon();
        watch.TakeChanged().ShouldBe([Busy]);
        watch.Find(Busy)!.Value.HighWatermark.ShouldBe(new Offset(3));
        watch.Changed.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task Watch_OnAFollower_IsKnownToTheLeader()
    {
        await using TestNodes nodes = await StartAsync();
        Func<NodeId, SegmentId, bool> isWatched = nodes[1].Replicas.IsWatched.ShouldNotBeNull();
        isWatched(Life(2).Node, BusySegment).ShouldBeFalse();

        using PartitionWatch watch = WatchBoth(nodes[2]);

        await Wait.UntilAsync(() => isWatched(Life(2).Node, BusySegment));
        isWatched(Life(3).Node, BusySegment).ShouldBeFalse();
    }

    [Fact]
    public async Task Watch_AfterARollover_FollowsTheNewLeader()
    {
        await using TestNodes nodes = await StartAsync();
        using PartitionWatch watch = WatchBoth(nodes[3]);

        nodes.Cluster.Do(Complete(Busy, 1, 1, Life(1), 5, On(2, 1)));

        await watch.Changed.Soon();
        watch.TakeChanged().ShouldBe([Busy]);
        SegmentId next = new(Busy, Segment(2));
        nodes[2].Replicas.Make(next, new Offset(5)).Append(new Offset(7));
        nodes[2].Replicas.Commit(next, new Offset(7));
        await watch.Changed.Soon();
        watch.Find(Busy)!.Value.HighWatermark.ShouldBe(new Offset(7));
    }

    [Fact]
    public async Task Watch_WhoseLeaderIsUnreachable_ReportsAFailure()
    {
        await using TestNodes nodes = await StartAsync();
        using PartitionWatch watch = WatchBoth(nodes[3]);

        _ = nodes[3].Network.RemovePeer(new NodeId(1));

        await Wait.UntilAsync(() => watch.Find(Busy)!.Value.LeaderFailures > 0);
        watch.TakeChanged().ShouldContain(Busy);
    }

    [Fact]
    public async Task Wait_Cancelled_ReturnsWithoutAnException()
    {
        await using TestNodes nodes = await StartAsync();
        using PartitionWatch watch = WatchBoth(nodes[1]);
        using CancellationTokenSource stop = new();
        ValueTask waiting = watch.WaitAsync(TimeSpan.FromHours(1), stop.Token);

        await stop.CancelAsync();

        await waiting.Soon();
        watch.TakeChanged().ShouldBeEmpty();
    }

    [Fact]
    public async Task Poll_ForAListThatTheLeaderDoesNotHave_AsksForIt()
    {
        await using TestNodes nodes = await StartAsync();
        ISegmentPeers peers = nodes[3].Peers;

        WatchResponse? response = await peers.WatchAsync(new NodeId(1), new(WatchPurpose.NoReplica, 4, []), CancellationToken.None).Soon();

        response!.Value.Version.ShouldBe(0);
    }

    [Fact]
    public async Task SingleSegmentPolls_BeyondAFullList_AreBounded()
    {
        await using FakeReplicas replicas = await FakeReplicas.OpenAsync();
        (int longPolls, int immediate) = (0, 0);
        TaskCompletionSource<ReplicaReadHeader?> never = new(TaskCreationOptions.RunContinuationsAsynchronously);
        InstantPeers peers = new()
        {
            LongPoll = request =>
            {
                Interlocked.Increment(ref request.MaxWait > TimeSpan.Zero ? ref longPolls : ref immediate);
                return never.Task;
            },
        };
        ManualTime time = new();
        RemoteWatermarks remote = new(peers, new HighWatermarks(new FakeCluster(Of(1)).ViewOf(1), peers, replicas, time), time);

        for (int topic = 1; topic <= WatchRequest.SegmentsMax + RemoteWatermarks.SegmentWaitsMax + 3; topic++)
        {
            remote.Watch(new NodeId(1), WatchPurpose.NoReplica, new(new SegmentId(Partition(topic), Segment(1)), default));
        }

        await Wait.UntilAsync(() => Volatile.Read(ref longPolls) + Volatile.Read(ref immediate) == RemoteWatermarks.SegmentWaitsMax + 3);
        longPolls.ShouldBe(RemoteWatermarks.SegmentWaitsMax);
    }

    private static PartitionWatch WatchBoth(TestNode node)
    {
        PartitionWatch watch = node.Reader.Watch();
        watch.Add(Partition(1, 0));
        watch.Add(Busy);
        _ = watch.TakeChanged();
        return watch;
    }

    private static async Task<TestNodes> StartAsync()
    {
        Scene scene = Of(3);
        scene.Does(Create("logs", On(1, 2), On(1, 2)));
        TestNodes nodes = await TestNodes.StartAsync(new FakeCluster(scene), 3);
        foreach (int node in new[] { 1, 2 })
        {
            nodes[node].Replicas.Make(new SegmentId(Partition(1, 0), Segment(1)), Offset.Zero);
            nodes[node].Replicas.Make(BusySegment, Offset.Zero).Append(new Offset(5));
        }

        return nodes;
    }
}
