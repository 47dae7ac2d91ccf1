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
        (await append).Fate.ShouldBe(AppendStatus.Acknowledged);
    }
}
