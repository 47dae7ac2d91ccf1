using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Keeps the peer network's nodes and addresses in sync with the metadata. A removed node stays connected while it is a Raft member
/// (<paramref name="isMember"/>), because its vote may be needed and it still serves clients. Not thread-safe.
/// </summary>
public sealed class PeerDirectory(NodeId own, PeerNetwork network, Func<NodeId, bool> isMember)
{
    private readonly Dictionary<NodeId, (PeerAddress Address, Incarnation Incarnation)> _known = [];
    private object? _seen;
    private FormatLevel _level;

    /// <summary>Adds a bootstrap address, which the metadata overrides once it contains the node.</summary>
    public void Add(NodeId node, PeerAddress address)
    {
        if (node != own)
        {
            _ = network.SetPeer(node, address);
            _known[node] = (address, default);
        }
    }

    /// <summary>Applies the metadata to the peer network. Keeps unknown peers, because the metadata may be stale.</summary>
    public void Reconcile(ClusterMetadata state)
    {
        if (state.Level != _level)
        {
            _level = state.Level;
            network.Require(_level);
        }

        if (ReferenceEquals(_seen, state.Nodes))
        {
            return;
        }

        _seen = state.Nodes;
        foreach (NodeMetadata node in state.Nodes.Values.Where(node => node.Id != own))
        {
            if (node.Status == NodeStatus.Removed && !isMember(node.Id))
            {
                _ = network.RemovePeer(node.Id);
                _ = _known.Remove(node.Id);
            }
            else
            {
                // A removed node is still a Raft member. Force another check on the next call, because its leaving Raft will not change the
                // metadata.
                _seen = node.Status == NodeStatus.Removed ? null : _seen;
                Set(node.Id, new PeerAddress(node.PeerAddress.Host, node.PeerAddress.Port), node.Incarnation);
            }
        }
    }

    private void Set(NodeId node, PeerAddress address, Incarnation incarnation)
    {
        if (!_known.TryGetValue(node, out (PeerAddress Address, Incarnation Incarnation) known) || known != (address, incarnation))
        {
            _known[node] = (address, incarnation);
            _ = network.SetPeer(node, address, incarnation);
        }
    }
}
