using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Joining;
using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Broker.Node.Links;

/// <summary>
/// The TCP implementation of <see cref="INodeLinks"/>. The port is bound early, so that its actual number can be advertised.
/// </summary>
internal sealed class NodeLinks : INodeLinks, IAsyncDisposable
{
    /// <summary>Idle time after which a node sends a keep-alive to a peer.</summary>
    public static readonly TimeSpan NodeKeepAlive = TimeSpan.FromMilliseconds(300);

    private readonly IConnectionFactory _connections;
    private readonly IConnectionFactory _guestConnections;
    private readonly PeerListener _listener;
    private readonly NodeCertificates? _certificates;
    private readonly ClusterTimeouts _timeouts;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _logging;
    private PeerNetwork? _network;

    private NodeLinks(PeerListener listener, NodeCertificates? certificates, NodeOptions options, TimeProvider time, ILoggerFactory logging)
    {
        IConnectionFactory sockets = new SocketConnectionFactory();
        if (options.Faults is { } faults)
        {
            sockets = faults.Links.For(faults.Node, sockets);
        }

        HostResolver resolver = new();
        ILogger log = logging.CreateLogger<ResolvingConnectionFactory>();
        _connections = new ResolvingConnectionFactory(sockets, resolver, time, log) { UsesLastAddresses = true };

        // A guest expects no particular node or cluster, so it could join a stranger at an outdated address.
        _guestConnections = new ResolvingConnectionFactory(sockets, resolver, time, log);
        options.Faults?.Links.Listens(options.Faults.Node, listener.EndPoint.Port);
        _listener = listener;
        _certificates = certificates;
        _timeouts = options.Timeouts;
        _time = time;
        _logging = logging;
    }

    /// <summary>The bound peer endpoint.</summary>
    public IPEndPoint EndPoint => _listener.EndPoint;

    /// <summary>Binds the port. Connections wait until <see cref="Start"/>.</summary>
    /// <exception cref="NodeStartException">The address cannot be bound, or a certificate cannot be read.</exception>
    public static async Task<NodeLinks> BindAsync(
        NodeOptions options, TimeProvider time, ILoggerFactory logging, CancellationToken cancellationToken)
    {
        IPEndPoint asked = await ListenEndPoint.ResolveAsync(options.Raft, "--raft-host", cancellationToken);
        NodeCertificates? certificates = options.PeerTls is { } files
            ? NodeCertificates.BetweenNodes(
                files, options.NodeId, options.PeerTlsTakesPlain, time, logging.CreateLogger<NodeCertificates>())
            : null;
        try
        {
            return new NodeLinks(new PeerListener(asked, time, logging, options.HasSocketThreads), certificates, options, time, logging);
        }
        catch (SocketException problem)
        {
            certificates?.Dispose();
            throw new NodeStartException($"--raft-port: cannot listen for other nodes at {asked}: {problem.Message}", problem);
        }
    }

    /// <inheritdoc cref="NodeCertificates.Expiries"/>
    public IEnumerable<CertificateExpiry> Expiries => _certificates?.Expiries ?? [];

    /// <inheritdoc cref="NodeCertificates.Reread"/>
    public void RereadCertificates() => _certificates?.Reread();

    /// <inheritdoc/>
    public BootstrapClient Guest(PeerAddress advertised) =>
        new(Options(new PeerIdentity(ClusterId.None, NodeId.None, default, advertised)), _guestConnections, _time);

    /// <inheritdoc/>
    public IAsyncDisposable Wait(NodeId node, PeerAddress advertised, IPeerRequestHandler service)
    {
        // The peer handshake requires a cluster ID, but this node has no cluster yet, so it uses a random ID.
        PeerIdentity outsider = new(new ClusterId(Guid.NewGuid()), node, new Incarnation(1), advertised);
        PeerServices services = new PeerServices().OnGuestRequest(ClusterChannels.Joining, JoinClient.Kind, service);
        PeerNetwork waiting =
            new(Options(outsider) with { TakesOnlyGuests = true }, services, _connections, new Random(0), _time, _logging);
        waiting.Start();
        _listener.Serve(waiting);
        return waiting;
    }

    /// <inheritdoc/>
    public PeerNetwork Open(PeerIdentity identity, PeerServices services, Random jitter)
    {
        _network = new PeerNetwork(Options(identity), services, _connections, jitter, _time, _logging);
        return _network;
    }

    /// <inheritdoc/>
    public void Start()
    {
        _network!.Start();
        _listener.Serve(_network);
    }

    /// <summary>Drains and closes all peer connections, with timeouts, and releases the port.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_network is not null)
        {
            await _network.DisposeAsync();
        }

        await _listener.DisposeAsync();
        _certificates?.Dispose();
    }

    private PeerOptions Options(PeerIdentity identity) => new()
    {
        Identity = identity,
        Tls = _certificates?.Tls,
        TakesGuests = true,
        KeepAlive = NodeKeepAlive,
        IdleTimeout = _timeouts.Failure,
        HandshakeTimeout = _timeouts.Handshake,
    };
}
