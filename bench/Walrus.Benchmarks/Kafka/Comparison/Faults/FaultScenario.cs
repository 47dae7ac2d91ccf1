using Walrus.Testing.Processes;

namespace Walrus.Benchmarks.Kafka.Comparison.Faults;

/// <summary>A cluster and a lasting fault. <paramref name="Inject"/> gets the cluster and the node that the fault hits.</summary>
internal sealed record FaultScenario(string Name, int Nodes, Func<FaultCluster, int, Task> Inject)
{
    public static IReadOnlyList<FaultScenario> All { get; } =
    [
        new("hung-disk", 3, Now(static (cluster, node) => cluster.DelayFlushes(node, SlowDisk.Hung))),
        new("hung-metadata-disk", 3, Now(static (cluster, node) => cluster.DelayFlushes(node, SlowDisk.Hung)))
        {
            HitsMetadataLeader = true,
        },
        new("slow-disk", 3, Now(static (cluster, node) => cluster.DelayFlushes(node, TimeSpan.FromSeconds(2)))),
        new("broken-link", 3, static (cluster, node) => cluster.CutFromMetadataLeaderAsync(node)),
        new("lost-followers", 5, static (cluster, node) => cluster.CutFromFollowersAsync(node)),
        new("lost-zone", 6, static (cluster, node) => cluster.LoseZoneAsync(node)) { HitsMetadataLeader = true, HasZones = true },
        new("latency", 3, Now(static (cluster, _) => cluster.DelayLinks(TimeSpan.FromMilliseconds(50)))) { IsHealthy = true },
        new("busy-cpu", 3, Now(static (cluster, _) => cluster.SaturateProcessors())) { IsHealthy = true },
    ];

    /// <summary>Whether the fault hits the metadata leader, or another node.</summary>
    public bool HitsMetadataLeader { get; init; }

    public bool HasZones { get; init; }

    /// <summary>True if every node can still do its work, so that no failover may occur.</summary>
    public bool IsHealthy { get; init; }

    private static Func<FaultCluster, int, Task> Now(Action<FaultCluster, int> inject) => (cluster, node) =>
    {
        inject(cluster, node);
        return Task.CompletedTask;
    };
}
