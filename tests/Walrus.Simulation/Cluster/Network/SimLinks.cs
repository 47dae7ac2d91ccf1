using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Links;
using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>A life's port for other nodes and its ways to theirs, over the simulated network.</summary>
#pragma warning disable CA1001 // A life ends in the middle, as by a kill: nobody is left who could dispose anything.
internal sealed class SimLinks(SimNetwork network, int node, SimScheduler scheduler, SimClock clock, ILoggerFactory logs) : INodeLinks
#pragma warning restore CA1001
{
    private PeerNetwork? _network;

    /// <inheritdoc/>
    public BootstrapClient Guest(PeerAddress advertised) =>
        new(Options(new PeerIdentity(ClusterId.None, NodeId.None, default, advertised)), network.Of(node, scheduler), clock);

    /// <inheritdoc/>
    public IAsyncDisposable Wait(NodeId node, PeerAddress advertised, IPeerRequestHandler service) =>
        throw new InvalidOperationException("Clusters of the simulation are there before anybody joins them.");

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
        KeepAlive = Limits.NodeKeepAlive,
        IdleTimeout = Limits.NodeSilenceMax,
    };
}
