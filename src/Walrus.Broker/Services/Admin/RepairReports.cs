using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>Queries nodes for their missing replicas.</summary>
internal sealed class RepairReports(IClusterView view, Func<NodeId, CancellationToken, ValueTask<ReplicaRepairReport?>> report)
{
    /// <summary>Returns the reports of the reachable members that respond in time.</summary>
    public Task<Dictionary<NodeId, ReplicaRepairReport>> CollectAsync() => CollectAsync(
        [.. view.State.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && view.IsLive(node.Id)).Select(node => node.Id)]);

    /// <summary>Returns only this node's report, which needs no request.</summary>
    public Task<Dictionary<NodeId, ReplicaRepairReport>> CollectOwnAsync() => CollectAsync([view.Own.Node]);

    private async Task<Dictionary<NodeId, ReplicaRepairReport>> CollectAsync(NodeId[] nodes)
    {
        ReplicaRepairReport?[] responses = await Task.WhenAll(nodes.Select(node => report(node, CancellationToken.None).AsTask()));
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
