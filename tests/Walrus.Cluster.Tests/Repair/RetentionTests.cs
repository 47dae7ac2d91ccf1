using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Sealing;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Repair;

public sealed class RetentionTests
{
    private static readonly PartitionId Logs = Partition(1);

    /// <summary>An entry goes when most of its replicas call it old: a clock that is wrong on one node decides nothing.</summary>
    [Theory]
    [InlineData(3, new long[] { 100, 0, 0 }, 0)]
    [InlineData(3, new long[] { 0, 100, 90 }, 90)]
    [InlineData(3, new long[] { 100, 100, 100 }, 100)]
    [InlineData(3, new long[] { 100 }, 0)]
    [InlineData(3, new long[] { 100, 80 }, 80)]
    [InlineData(2, new long[] { 100, 0 }, 0)]
    [InlineData(1, new long[] { 70 }, 70)]
    [InlineData(5, new long[] { 100, 90, 80, 0 }, 80)]
    [InlineData(3, new long[] { }, 0)]
    public void Agreed_IsWhatMostReplicasCallOld(int replicas, long[] young, long start) =>
        RetentionScan.Agreed(replicas, young.Select(static at => new Offset(at)), Offset.Zero).ShouldBe(new Offset(start));

    [Fact]
    public async Task Run_TopicWithABytesBound_TrimsByWhatReplicasSay()
    {
        Scene scene = Of(2);
        scene.Does(Create("logs", On(2)) with { Configuration = new TopicConfiguration { Retention = new RetentionBounds(null, 15_000) } });
        scene.Does(Complete(Logs, 1, 1, Life(2), 10, On(2)));
        scene.Does(Complete(Logs, 2, 2, Life(2), 20, On(2)));
        scene.Does(Complete(Logs, 3, 3, Life(2), 30, On(2)));
        FakeCluster cluster = new(scene);
        await using TestNodes nodes = await TestNodes.StartAsync(cluster, 2);
        for (int segment = 1; segment <= 4; segment++)
        {
            FakeReplicas.Copy copy = nodes[2].Replicas.Make(new SegmentId(Logs, Segment(segment)), new Offset((segment - 1) * 10));
            copy.Append(new Offset(Math.Min(30, segment * 10)), bytes: 1_000);
            copy.Committed = copy.Log.End;
        }

        using ClusterRetention retention = CreateRetention(cluster, nodes, catchUp: static () => true);
        await RepairTests.RunUntilAsync(retention.RunAsync, () => !cluster.Proposed.IsEmpty);
        PartitionStart start = cluster.Proposed.First().ShouldBeOfType<AdvanceStarts>().Starts.ShouldHaveSingleItem();
        start.Partition.ShouldBe(Logs);
        start.Start.Value.ShouldBeInRange(14, 17, "at least the bound is kept, and not much more");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Run_LeaderHasNotAppliedALargerRetention_KeepsThatTopicsRecords(int failedCatchUps)
    {
        Scene scene = Of(2);
        TopicConfiguration small = new() { Retention = new RetentionBounds(null, 5_000) };
        scene.Does(Create("logs", On(2)) with { Configuration = small });
        scene.Does(Create("unchanged", On(2)) with { Configuration = small });
        ConfigureTopic unapplied = new(
            Logs.Topic, scene.State.FindTopic(Logs.Topic)!.ConfigurationVersion, small with { Retention = RetentionBounds.Keep });
        FakeCluster cluster = new(scene);
        await using TestNodes nodes = await TestNodes.StartAsync(cluster, 2);
        foreach (PartitionId partition in new[] { Logs, Partition(2) })
        {
            FakeReplicas.Copy replica = nodes[2].Replicas.Make(new SegmentId(partition, Segment(1)), Offset.Zero);
            replica.Append(new Offset(30), bytes: 1_000);
            replica.Committed = replica.Log.End;
        }

        using ClusterRetention retention = CreateRetention(cluster, nodes, () => failedCatchUps-- <= 0 && cluster.Do(unapplied).IsSuccess);
        await RepairTests.RunUntilAsync(retention.RunAsync, () => cluster.State.FindPartition(Partition(2))!.Start > Offset.Zero);

        cluster.State.FindPartition(Logs)!.Start.ShouldBe(Offset.Zero);
    }

    private static ClusterRetention CreateRetention(FakeCluster cluster, TestNodes nodes, Func<bool> catchUp) =>
        new(nodes[1].View, cluster, nodes[1].Peers, () => true, TimeProvider.System, NullLoggerFactory.Instance)
        {
            CatchUp = _ => ValueTask.FromResult(catchUp()),
            Interval = TimeSpan.FromMilliseconds(10),
        };
}
