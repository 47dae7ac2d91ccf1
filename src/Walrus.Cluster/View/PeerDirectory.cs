using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Keeps a node's links as the metadata has the nodes: a link to each that takes part, at its newest address, and none to removed ones. A removed node that
/// still is a member of the metadata group is not gone yet: its vote may be needed to let it go, and it serves its clients to the end through the others. One
/// caller at a time.
/// </summary>
/// <param name="own">This node.</param>
/// <param name="network">Its links.</param>
/// <param name="isMember">Whether a node is a member of the metadata group.</param>
public sealed class PeerDirectory(NodeId own, PeerNetwork network, Func<NodeId, bool> isMember)
{
    private readonly Dictionary<NodeId, (PeerAddress Address, Incarnation Incarnation)> _known = [];
    private object? _seen;
    private FormatLevel _level;

    /// <summary>A node's address from another source than the metadata, which has the last word as soon as it knows the node.</summary>
    public void Add(NodeId node, PeerAddress address)
    {
        if (node != own)
        {
            _ = network.SetPeer(node, address);
            _known[node] = (address, default);
        }
    }

    /// <summary>Makes the links as <paramref name="state"/> says. Nodes that it does not know are left alone: it may be old.</summary>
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
                _seen = node.Status == NodeStatus.Removed ? null : _seen; // The metadata does not tell when it is gone.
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
