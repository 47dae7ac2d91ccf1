using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Routing.Fakes;

namespace Walrus.Cluster.Tests.Queues;

/// <summary>Configures a group to retry at once, with as many locks as a queue can have.</summary>
internal static class EagerQueue
{
    public static FakeCluster In(FakeCluster cluster, CursorName group)
    {
        QueueSettings settings =
            QueueSettings.None.With([new(QueueConfig.Backoff.Name, "0"), new(QueueConfig.LocksMax.Name, $"{QueueLimits.InFlightMax}")]);
        cluster.Scene.Does(new ConfigureQueue(cluster.Scene.State.Queues.Version, group.Value, settings));
        cluster.Nodes.ToList().ForEach(node => node.Learn(cluster.Scene.State));
        return cluster;
    }
}
