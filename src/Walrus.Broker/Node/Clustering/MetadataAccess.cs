using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Node.Clustering;

/// <summary>What the data plane needs from the metadata Raft group.</summary>
/// <param name="View">This node's view of the metadata.</param>
/// <param name="Proposer">Proposes changes.</param>
/// <param name="CatchUp">Waits until this node has applied all committed changes. Returns false if that fails.</param>
/// <param name="HasLeaderRole">Reports whether this node's Raft member has the leader role.</param>
internal sealed record MetadataAccess(
    IClusterView View, IMetadataProposer Proposer, Func<CancellationToken, ValueTask<bool>> CatchUp, Func<bool> HasLeaderRole)
{
    /// <summary>True if this node is the metadata leader. A Raft member that waits for a hung disk never learns of its successor.</summary>
    public bool IsLeader() => HasLeaderRole() && !View.HasHungDisk();
}
