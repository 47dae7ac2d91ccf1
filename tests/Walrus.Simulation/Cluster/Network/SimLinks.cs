using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Links;
using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>The peer listener and the peer connections of one incarnation, on the simulated network.</summary>
#pragma warning disable CA1001 // An incarnation ends like a killed process, so nothing is disposed.
internal sealed class SimLinks(SimNetwork network, int node, SimScheduler scheduler, SimClock clock, ILoggerFactory logs) : INodeLinks
#pragma warning restore CA1001
{
    private PeerNetwork? _network;

    /// <inheritdoc/>
    public BootstrapClient Guest(PeerAddress advertised) =>
        new(Options(new PeerIdentity(ClusterId.None, NodeId.None, default, advertised)), network.Of(node, scheduler), clock);

    /// <inheritdoc/>
    public IAsyncDisposable Wait(NodeId node, PeerAddress advertised, IPeerRequestHandler service) =>
        throw new InvalidOperationException("A simulated cluster must exist before a node joins it.");

    /// <inheritdoc/>
    public PeerNetwork Open(PeerIdentity identity, PeerServices services, Random jitter)
    {
        _network = new PeerNetwork(Options(identity), services, network.Of(node, scheduler), jitter, clock, logs);
        return _network;
    }

    /// <inheritdoc/>
    public void Start()
    {
        network.Listen(node, scheduler, _network!.AcceptAsync);
        _network.Start();
    }

    private static PeerOptions Options(PeerIdentity identity) => new()
    {
        Identity = identity,
        TakesGuests = true,
        KeepAlive = NodeLinks.NodeKeepAlive,
        IdleTimeout = ClusterTimeouts.NodeSilenceMax,
    };
}
