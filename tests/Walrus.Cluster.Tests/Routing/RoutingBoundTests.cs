using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Routing.Fakes;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Routing;

/// <summary>The bounds of waiting.</summary>
public sealed class RoutingBoundTests
{
    private static readonly PartitionId Logs = Partition(1);

    [Fact]
    public void AppendAsync_WhileItIsRefused_IsTriedLessAndLessOften() => Run(async cluster =>
    {
        cluster[1].Appender.Refuse = _ => new AppendOutcome(AppendStatus.RollingOver);
        (await Put(cluster[1])).Outcome.ShouldBe(RoutingOutcome.Unavailable);
        int doublings = (int)Math.Ceiling(Math.Log2(ClusterTimeouts.RoutePauseMax / ClusterTimeouts.RoutePauseMin));
        int most = (int)(ClusterTimeouts.RouteWaitMax / ClusterTimeouts.RoutePauseMax) + doublings + 2;
        cluster[1].Appender.Calls.ShouldBeInRange(most / 2, most);
    });

    [Fact]
    public void AppendAsync_AfterOneThatIsTakenButSlow_FollowsAfterAProbe() => Run(async cluster =>
    {
        bool isRolling = true;
        cluster[1].Appender.Refuse = _ => isRolling ? new AppendOutcome(AppendStatus.RollingOver) : null;
        Task<RoutedAppend>[] waiting = [Put(cluster[1]), Put(cluster[1]), Put(cluster[1])];
        TaskCompletionSource acknowledged = new();
        List<DateTimeOffset> taken = [];
        cluster[1].Appender.Delay = _ =>
        {
            taken.Add(cluster.Time.GetUtcNow());
            return acknowledged.Task;
        };
        isRolling = false;
        while (taken.Count < 3)
        {
            await Task.Delay(ClusterTimeouts.RoutePauseMin, cluster.Time); // None is acknowledged yet, and all go.
        }

        (taken[1] - taken[0]).ShouldBeGreaterThanOrEqualTo(ClusterTimeouts.RouteProbeMax, "the first goes alone");
        acknowledged.SetResult();
        (await Task.WhenAll(waiting)).Select(end => end.Offset.Value).ShouldBe([0, 1, 2]);
    });

    private static void Run(Func<FakeCluster, Task> test) => FakeCluster.Run(
        () =>
        {
            FakeCluster cluster = new(1);
            cluster.Create("logs", 1);
            return cluster;
        },
        test);

    private static Task<RoutedAppend> Put(FakeNode node) => node.Router.AppendAsync(Logs, new ReadOnlySequence<byte>([1])).AsTask();
}
