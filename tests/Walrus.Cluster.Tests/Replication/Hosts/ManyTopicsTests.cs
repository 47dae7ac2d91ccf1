using Walrus.Cluster.Metadata;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Hosts;

/// <summary>Many segments over the same links.</summary>
public sealed class ManyTopicsTests
{
    [Fact]
    public async Task Append_ToManyTopics_IsAcknowledgedInEach()
    {
        const int Topics = 150;
        await using HostCluster cluster = await HostCluster.StartAsync();
        List<Task<AppendOutcome>> appends = [];
        for (int topic = 1; topic <= Topics; topic++)
        {
            int leader = (topic % 3) + 1;
            PartitionId partition = cluster.Create($"topic-{topic}", leader, (leader % 3) + 1, ((leader + 1) % 3) + 1);
            for (int number = 0; number < 5; number++)
            {
                appends.Add(cluster.AppendAsync(leader, partition, number).AsTask());
            }
        }

        await cluster.UntilAsync(() => appends.TrueForAll(append => append.IsCompleted), "all appends");
        for (int index = 0; index < appends.Count; index++)
        {
            (await appends[index]).ShouldBe(new AppendOutcome(AppendStatus.Acknowledged, new Offset(index % 5)));
        }

        cluster[1].Host.Open.Count.ShouldBe(Topics / 3);
    }

    [Fact]
    public async Task Tick_WithIdlePartitions_VisitsOnlyTheOneWithAPendingAppend()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        cluster.Isolate(1);
        cluster.Scene.Does(Scene.Create("idle", [.. Enumerable.Repeat(Scene.On(1, 2, 3), 100)]));
        cluster.Publish();
        await cluster.UntilAsync(() => cluster[1].Host.Open.Count == 100, "the logs");
        Task<AppendOutcome> append = cluster.AppendAsync(1, Scene.Partition(1), 0).AsTask();
        await cluster.UntilAsync(() => cluster[1].Host.LeaderVisits >= 2, "two ticks");
        cluster[1].Host.LeaderVisits.ShouldBeLessThan(100);

        cluster.Rejoin(1);
        await cluster.UntilAsync(() => append.IsCompleted, "the append");
        (await append).Status.ShouldBe(AppendStatus.Acknowledged);
    }

    [Fact]
    public async Task HighWatermark_OnAFollower_ArrivesAtOnceIfWatched_AndElseWithTheNextMessageOrTick()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(level: 5);
        cluster[1].Host.SetWatchCheck(static (follower, _) => follower == Life(2).Node);
        SegmentId first = new(cluster.Create("first", 1, 2, 3), SegmentNumber.First);
        SegmentId second = new(cluster.Create("second", 1, 3), SegmentNumber.First);
        await cluster.FillAsync(1, first.Partition, 1);
        await cluster.FillAsync(1, second.Partition, 1);
        await cluster.UntilAsync(() => Committed(2, first) + Committed(3, first) + Committed(3, second) == 3, "the first records");

        // A tick may be due in the first round. There is none in the second, because the clock does not advance.
        for (int end = 2; end <= 3; end++)
        {
            await cluster.AppendAsync(1, first.Partition, end);
            await Wait.UntilAsync(() => Committed(2, first) == end && cluster.Extent(3, first).End.Value == end);
            await cluster.AppendAsync(1, second.Partition, end);
            await Wait.UntilAsync(() => Committed(3, first) == end);
        }

        await cluster.UntilAsync(() => Committed(3, second) == 3, "the tick");

        long Committed(int node, SegmentId segment) => cluster[node].Host.Find(segment)?.Committed.Value ?? 0;
    }
}
