using System.Globalization;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Services;

/// <summary>Serves <c>/readyz?replicas</c>. A node that lacks nothing sends no request to its peers. Thread-safe.</summary>
internal sealed class ReadinessService(RaftHost group, IClusterView view, ReplicaCensus census, TimeProvider time)
{
    private const int BytesPerMebibyte = 1 << 20;

    private readonly Lock _gate = new();
    private readonly ReadinessPolicy _policy = new(view.Own.Node);
    private readonly UnderAssignedIndex _underAssigned = new();
    private readonly long _began = time.GetTimestamp();
    private Task<string?>? _check;

    /// <summary>Returns why this node is not ready, with its progress, or null. Concurrent callers share one check.</summary>
    public Task<string?> CheckAsync()
    {
        lock (_gate)
        {
            if (_check is null or { IsCompleted: true })
            {
                _check = RunCheckAsync();
            }

            return _check;
        }
    }

    private async Task<string?> RunCheckAsync()
    {
        NodeId own = view.Own.Node;
        Dictionary<NodeId, ReplicaRepairReport> collected = await census.CollectOwnAsync();
        NodeBacklog backlog = Assess(collected).Of(own);
        Dictionary<NodeId, NodeBacklog?> others = [];
        if (backlog.Segments.Count > 0)
        {
            collected = await census.CollectAsync(CancellationToken.None);
            BacklogPolicy backlogs = Assess(collected);
            backlog = backlogs.Of(own);
            foreach (NodeMetadata node in view.State.Nodes.Values.Where(node => node.Id != own && node.Status != NodeStatus.Removed))
            {
                others[node.Id] = view.IsLive(node.Id) ? backlogs.Of(node.Id) : null;
            }
        }

        if (_policy.IsReady(backlog, others, time.GetElapsedTime(_began)))
        {
            return null;
        }

        long copied = (collected.GetValueOrDefault(own)?.Bytes ?? 0) / BytesPerMebibyte;
        return string.Create(CultureInfo.InvariantCulture, $"catching up: node {own} {backlog.Describe()}; {copied} MiB copied so far");
    }

    private BacklogPolicy Assess(Dictionary<NodeId, ReplicaRepairReport> collected)
    {
        ClusterMetadata state = view.State;
        ReplicationHealth health = new(state, view.IsLive, collected);
        return new BacklogPolicy(state, group.Status.Members, health, _underAssigned.Update(state));
    }
}
