using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>
/// Metadata lists a joining node a moment before it can take replicas. Kafka accepts replicas on every listed broker, so a request that
/// needs such a node waits for it.
/// </summary>
internal static class JoiningNodes
{
    /// <summary>Below the 30 s after which Kafka's clients give a request up.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Waits until the named nodes, and enough nodes for the replication factor, have joined. After the time limit, the request's own
    /// validation reports the problem.
    /// </summary>
    public static async Task WaitAsync(KafkaContext context, IEnumerable<int> named, int factor, CancellationToken stopWaiting)
    {
        HashSet<long> ids = [.. named.Select(static id => (long)id)];
        if (ids.Count == 0 && factor <= CountAlive(context.View.State))
        {
            return;
        }

        _ = await context.Topics.TryCatchUpAsync();
        long began = context.Time.GetTimestamp();
        while (IsAwaited(context.View.State) && context.Time.GetElapsedTime(began) < WaitMax
            && !stopWaiting.IsCancellationRequested)
        {
            await Task.Delay(ClusterTimeouts.PlacementPause, context.Time, CancellationToken.None);
        }

        bool IsAwaited(ClusterMetadata state) => state.Nodes.Values.Any(node =>
            node.Status == NodeStatus.Joining && (ids.Contains(node.Id.Value) || factor > CountAlive(state)));
    }

    private static int CountAlive(ClusterMetadata state) => state.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive);
}
