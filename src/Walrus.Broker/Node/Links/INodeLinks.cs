using Walrus.Peers;

namespace Walrus.Broker.Node.Links;

/// <summary>The node's peer listener and outgoing peer connections. The simulator provides an in-memory implementation.</summary>
internal interface INodeLinks
{
    /// <summary>Creates a client for contacting members before this node has joined.</summary>
    BootstrapClient Guest(PeerAddress advertised);

    /// <summary>Serves join requests while this node has no cluster. Dispose the result before calling <see cref="Start"/>.</summary>
    IAsyncDisposable Wait(NodeId node, PeerAddress advertised, IPeerRequestHandler service);

    /// <summary>Creates the peer network, which stays inactive until <see cref="Start"/>.</summary>
    PeerNetwork Open(PeerIdentity identity, PeerServices services, Random jitter);

    /// <summary>Starts connecting to peers and accepting their connections.</summary>
    void Start();
}
