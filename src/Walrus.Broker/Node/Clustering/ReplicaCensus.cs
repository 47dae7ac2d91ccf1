using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Collects the nodes' reports on replicas that are missing, incomplete or lagging. Metadata, <c>cluster status</c>, the console and the
/// metrics all judge replicas by them. Thread-safe.
/// </summary>
internal sealed class ReplicaCensus(
    IClusterView view, Func<NodeId, CancellationToken, ValueTask<ReplicaRepairReport?>> report, TimeProvider time)
{
    private static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly TriggeredLoop _loop = new(IdleInterval, time);
    private volatile CensusResult _last = new(new Dictionary<NodeId, ReplicaRepairReport>());

    /// <summary>The newest report of each reachable node. A collection replaces the instance.</summary>
    public IReadOnlyDictionary<NodeId, ReplicaRepairReport> Reports => _last.Reports;

    /// <summary>Describes a partition by the last reports. See <see cref="PartitionReplicas.Of"/>.</summary>
    public PartitionReplicas Describe(ClusterMetadata state, PartitionId id, int factor, NodeId? leader)
    {
        CensusResult last = _last;
        return PartitionReplicas.Of(state, id, factor, leader, node => IsDependable(state, last, node, leader), last.IncompleteOf(id));
    }

    /// <summary>Requests new reports, because a node's health has changed.</summary>
    public void Trigger() => _loop.Trigger();

    /// <summary>Runs until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        _loop.RunAsync(async stop => await CollectAsync(stop), Pause, cancellationToken);

    /// <summary>Returns new reports of the reachable members that respond in time.</summary>
    public async Task<Dictionary<NodeId, ReplicaRepairReport>> CollectAsync(CancellationToken cancellationToken)
    {
        NodeId[] nodes =
            [.. view.State.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && view.IsLive(node.Id)).Select(node => node.Id)];
        Dictionary<NodeId, ReplicaRepairReport> responses = await RequestAsync(nodes, cancellationToken);
        CensusResult result = _last.Next(nodes, responses);
        _last = result;

        bool isHealthy = responses.Count == nodes.Length && result.Reports.Values.All(static one => one is { IsSettled: true, Lacking: 0 });
        _loop.Interval = isHealthy ? IdleInterval : RepairInterval;
        return responses.Keys.ToDictionary(static node => node, node => result.Reports[node]);
    }

    /// <summary>Returns only this node's report, which needs no request. Its lag is that of the last collection.</summary>
    public async Task<Dictionary<NodeId, ReplicaRepairReport>> CollectOwnAsync()
    {
        Dictionary<NodeId, ReplicaRepairReport> own = await RequestAsync([view.Own.Node], CancellationToken.None);
        return own.ToDictionary(static one => one.Key, one => one.Value.Including(_last.LaggingOf(one.Key)));
    }

    /// <summary>A node that has restarted may lack records until it reports otherwise. One in its first run has never had any.</summary>
    private bool IsDependable(ClusterMetadata state, CensusResult last, NodeId node, NodeId? leader)
    {
        if (!view.IsLive(node))
        {
            return false;
        }

        bool isKnown = last.IsSettled(node) || state.FindNode(node)?.Incarnation.Value <= 1;
        return node == leader || (isKnown && !view.Health.Stopping.Contains(node));
    }

    private async Task<Dictionary<NodeId, ReplicaRepairReport>> RequestAsync(NodeId[] nodes, CancellationToken cancellationToken)
    {
        ReplicaRepairReport?[] responses = await Task.WhenAll(nodes.Select(node => report(node, cancellationToken).AsTask()));
        Dictionary<NodeId, ReplicaRepairReport> reports = [];
        foreach ((NodeId node, ReplicaRepairReport? response) in nodes.Zip(responses))
        {
            if (response is not null)
            {
                reports[node] = response;
            }
        }

        return reports;
    }
}
