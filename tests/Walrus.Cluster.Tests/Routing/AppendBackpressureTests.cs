using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Routing;

/// <summary>Appends that have waited for a rollover, and an engine whose queue is full.</summary>
public sealed class AppendBackpressureTests
{
    private const int Waiting = 100;
    private static readonly PartitionId Logs = Partition(1);

    [Fact]
    public void Release_EngineHasNoRoom_StopsAndGoesOnInOrder() => Run(async cluster =>
    {
        TaskCompletionSource room = new();
        Task<RoutedAppend>[] waiting = await RollOverAsync(cluster, room.Task);

        cluster.All(Logs).Length.ShouldBe(2, "the probe, and the one that filled the queue");
        room.SetResult();

        (await Task.WhenAll(waiting)).Select(end => (int)end.Offset.Value).ShouldBe(Enumerable.Range(0, Waiting));
    });

    [Fact]
    public void NewAppend_WhileAReleaseWaitsForRoom_ComesBehindAllOfIt() => Run(async cluster =>
    {
        TaskCompletionSource room = new();
        _ = await RollOverAsync(cluster, room.Task);
        cluster[1].EngineRoom = () => Task.CompletedTask;

        Task mayAppend = cluster[1].Router.Room.WaitAsync(CancellationToken.None).AsTask();
        mayAppend.IsCompleted.ShouldBeFalse();
        room.SetResult();
        await mayAppend;

        cluster.All(Logs).Length.ShouldBe(Waiting);
    });

    [Fact]
    public void Release_DiskStandsStill_EndsEveryCallInItsTime() => Run(async cluster =>
    {
        DateTimeOffset began = cluster.Time.GetUtcNow();
        Task<RoutedAppend>[] waiting = await RollOverAsync(cluster, new TaskCompletionSource().Task);

        RoutedAppend[] ends = await Task.WhenAll(waiting);

        (cluster.Time.GetUtcNow() - began).ShouldBeLessThanOrEqualTo(ClusterTimeouts.RouteWaitMax + ClusterTimeouts.RouteProbeMax);
        ends.Select(end => end.Outcome).Distinct().ShouldBe([RoutingOutcome.Acknowledged, RoutingOutcome.Unavailable]);
        ends.Count(end => end.Outcome == RoutingOutcome.Acknowledged).ShouldBe(cluster.All(Logs).Length);
    });

    /// <summary>
    /// Appends wait for a rollover, which ends; returns when their release has begun to wait for <paramref name="room"/>.
    /// </summary>
    private static async Task<Task<RoutedAppend>[]> RollOverAsync(FakeCluster cluster, Task room)
    {
        FakeNode node = cluster[1];
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Appender.Refuse = _ => new AppendOutcome(AppendStatus.RollingOver);
        Task<RoutedAppend>[] waiting =
            [.. Enumerable.Range(0, Waiting).Select(i => node.Router.AppendAsync(Logs, new ReadOnlySequence<byte>([(byte)i])).AsTask())];
        node.EngineRoom = () =>
        {
            asked.TrySetResult();
            return room;
        };
        node.Appender.Refuse = _ => null;
        await asked.Task;
        return waiting;
    }

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(
        () =>
        {
            FakeCluster cluster = new(1);
            cluster.Create("logs", 1);
            return cluster;
        },
        test);
}
