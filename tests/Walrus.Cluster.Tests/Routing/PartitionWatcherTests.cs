using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Replication.Hosts;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Routing;

public sealed class PartitionWatcherTests
{
    [Fact]
    public async Task Changed_WhenOnePartitionChanges_WakesOnlyItsWaiter()
    {
        Scene scene = Of(3);
        scene.Does(Create("a", [.. Enumerable.Repeat(On(1, 2, 3), 100)]));
        HostView view = new(Life(1));
        view.Set(scene.State);
        PartitionWatcher watcher = new(view, CancellationToken.None);
        Task[] waits = [.. Enumerable.Range(0, 100).Select(number => watcher.ChangedAsync(Partition(1, number), scene.State))];

        scene.Does(new BeginSeal(Partition(1, 99), Segment(1), Epoch(1), Life(2)));
        view.Set(scene.State);
        await waits[99];
        waits.Count(wait => wait.IsCompleted).ShouldBe(1);

        scene.Does(Register(2, incarnation: 2));
        view.Set(scene.State);
        await Task.WhenAll(waits);
    }
}
