using Walrus.Cluster;
using Walrus.Kafka;
using static Walrus.Cluster.Tests.Scene;
using static Walrus.Node.Tests.Fetching.FetchRig;

namespace Walrus.Node.Tests.Fetching;

/// <summary>The work for one record does not depend on the number of idle partitions. The clock stands still while it is counted.</summary>
public sealed class FetchCostTests
{
    private const int Leader = 1;
    private const int Follower = 2;
    private const int NoReplica = 3;

    /// <summary>Without a replica, the node polls the leader again and reads from it. That read may take a second wake-up.</summary>
    [Theory]
    [InlineData(Leader, 10, 0, 1)]
    [InlineData(Leader, 1_000, 0, 1)]
    [InlineData(Follower, 10, 0, 1)]
    [InlineData(Follower, 1_000, 0, 1)]
    [InlineData(NoReplica, 10, 2, 2)]
    [InlineData(NoReplica, 1_000, 2, 2)]
    public async Task Fetch_OneRecordBesideIdlePartitions_CostsTheSame(int node, int partitions, int peerRequests, int wakeUpsMax)
    {
        await using FetchRig rig = await StartAsync(node, Enumerable.Repeat(On(Leader, Follower), partitions));
        long[] offsets = new long[partitions];
        await rig.FetchAsync(Full(TimeSpan.Zero, offsets));
        await UntilPollListsAsync(rig, node == Leader ? 0 : partitions);
        await rig.FetchAsync(Full(TimeSpan.Zero, offsets));
        (int requests, int polls, int timers, int lookups) = (rig.Peers.Requests, rig.Peers.Polls, rig.Timers.Created, rig.View.Lookups);

        Task<FetchResponse> waiting = rig.FetchAsync(Full(LongWait, offsets));
        rig.Commit(partition: 7, end: 1, nodes: node == NoReplica ? [Leader] : [node]);

        (await waiting).WithRecords().ShouldBe([7]);
        await Wait.UntilAsync(() => node != NoReplica || rig.Peers.Polls > polls);
        (rig.Peers.Requests - requests).ShouldBe(peerRequests);
        (rig.Timers.Created - timers).ShouldBeInRange(1, wakeUpsMax);
        (rig.View.Lookups - lookups).ShouldBeLessThan(30);
    }

    [Fact]
    public async Task Fetch_AfterItsConnectionHasClosed_WatchesNothing()
    {
        await using FetchRig rig = await StartAsync(Leader, [On(1), On(1)]);
        await rig.FetchAsync(Full(TimeSpan.Zero, 0, 0));
        rig.Reader.Watermarks.Count.ShouldBe(2);

        rig.Connection.Close();

        rig.Reader.Watermarks.Count.ShouldBe(0);
    }

    [Fact]
    public async Task Partition_OmittedForALongTime_IsNoLongerWatched()
    {
        await using FetchRig rig = await StartAsync(Leader, [On(1), On(1)]);
        await rig.FetchAsync(Full(TimeSpan.Zero, 0, 0));

        for (int sweep = 0; sweep < 2; sweep++)
        {
            rig.Time.Advance(TimeSpan.FromSeconds(10));
            await rig.FetchAsync(Full(TimeSpan.Zero, 0));
        }

        rig.Reader.Watermarks.Count.ShouldBe(1);
    }

    /// <summary>
    /// Advances the clock once for each pause of the poller. A free-running clock could expire the fetch session before the poller runs.
    /// </summary>
    private static Task UntilPollListsAsync(FetchRig rig, int segments)
    {
        int pauses = 0;
        return Wait.UntilAsync(() =>
        {
            if (rig.Peers.Listed != segments && rig.Timers.Created > pauses)
            {
                pauses = rig.Timers.Created;
                rig.Time.Advance(LeaderPoll.FollowerInterval);
            }

            return rig.Peers.Listed == segments;
        });
    }
}
