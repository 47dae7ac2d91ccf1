using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Broker.Node.Links;

/// <summary>A node's port for other nodes, and its ways to theirs: sockets, or what a simulation has for them.</summary>
internal interface INodeLinks
{
    /// <summary>A guest: what this node is before it belongs to a cluster.</summary>
    PeerGuest Guest(PeerAddress advertised);

    /// <summary>
    /// Answers <paramref name="service"/> to nodes that ask from outside, before this node belongs to a cluster. To be disposed before <see cref="Start"/>; a
    /// connection in between waits.
    /// </summary>
    IAsyncDisposable Wait(NodeId node, PeerAddress advertised, IPeerRequestHandler service);

    /// <summary>The network of a node; it neither dials nor serves before <see cref="Start"/>.</summary>
    PeerNetwork Open(PeerIdentity identity, PeerServices services, Random jitter);

    /// <summary>Dials, and serves the nodes that have connected.</summary>
    void Start();
}
