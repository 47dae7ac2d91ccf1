using System.Collections.Immutable;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>Manages a node's inbound and outbound connections to the other nodes of its cluster.</summary>
/// <remarks>
/// <para>A service defines a <see cref="PeerChannel"/>, registers handlers with <see cref="PeerServices"/> before <see cref="Start"/>, and
/// sends through the <see cref="PeerLink"/> that <see cref="Find"/> returns. This layer never retries: a queued message can be lost, and a
/// timed-out request may have been executed.</para>
/// <para>Peers can be added, moved and removed at any time. An inbound handshake also adds an unknown member, and updates the address of a
/// restarted or unreachable peer.</para>
/// <para>Invalid input closes only its own connection, and is counted in the <c>Walrus.Peers</c> meter.</para>
/// </remarks>
public sealed partial class PeerNetwork : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Task> _ending = [];
    private readonly PeerContext _context;
    private readonly Dialler _dialler;
    private readonly PeerAcceptor _reception;
    private readonly Random _jitter;
    private readonly Lock _drawing = new();
    // Read without the lock. Writers replace the dictionary while they hold the lock.
    private volatile ImmutableSortedDictionary<NodeId, PeerLink> _links = ImmutableSortedDictionary<NodeId, PeerLink>.Empty;
    private bool _isStarted;
    private Task? _stopping;

    /// <summary>
    /// Creates a network, which is idle until <see cref="Start"/>. Handlers may be added until then. <paramref name="jitter"/> randomizes
    /// reconnect delays. The caller owns <paramref name="connections"/>.
    /// </summary>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    public PeerNetwork(
        PeerOptions options,
        PeerServices services,
        IConnectionFactory connections,
        Random jitter,
        TimeProvider time,
        ILoggerFactory loggers)
    {
        options.Validate();
        _context = new PeerContext(options, services, time, loggers.CreateLogger<PeerNetwork>());
        _dialler = new Dialler(connections, _context);
        _reception = new PeerAcceptor(_context, OnCaller);
        _jitter = jitter;
    }

    /// <summary>This node's identity, limits and timeouts.</summary>
    public PeerOptions Options => _context.Options;

    /// <summary>Open connections and rented buffers, for leak tests.</summary>
    internal (int Connections, int Accepted, int Payloads) Counts =>
        (_context.Live.All.Count, _reception.Places.Count, _context.Payloads.Outstanding);

    /// <summary>The outbound links to all known peers.</summary>
    public IReadOnlyList<PeerLink> Peers => [.. _links.Values];

    /// <summary>Starts connecting and serving, and freezes the handler registrations.</summary>
    /// <exception cref="InvalidOperationException">The network was already started or stopped.</exception>
    public void Start()
    {
        lock (_gate)
        {
            if (_isStarted || _stopping is not null)
            {
                throw new InvalidOperationException("The peer network was already started or stopped.");
            }

            _isStarted = true;
            _context.Services.Close();
            foreach (PeerLink link in _links.Values)
            {
                link.Start();
            }
        }

        _reception.Open();
    }

    /// <summary>Adds or re-adds a peer, or changes its address and reconnects.</summary>
    /// <exception cref="ArgumentException">The ID is invalid or is this node's own.</exception>
    /// <exception cref="InvalidOperationException">The network has stopped.</exception>
    public PeerLink SetPeer(NodeId node, PeerAddress address)
    {
        if (node == Options.Identity.Node || node.Value <= 0 || address.Port == 0)
        {
            throw new ArgumentException($"Node {node} at {address} cannot be a peer of node {Options.Identity.Node}.", nameof(node));
        }

        PeerLink? link;
        lock (_gate)
        {
            if (_stopping is not null)
            {
                throw new InvalidOperationException("The network has stopped.");
            }

            _context.Roster.Restore(node);
            if (!_links.TryGetValue(node, out link))
            {
                return Add(node, address);
            }
        }

        link.Move(address);
        return link;
    }

    /// <summary>
    /// Sets the address that a peer had in the given <paramref name="incarnation"/> (start counter). If the peer has since advertised an
    /// address in a later incarnation's handshake, that address is used instead. Stale metadata therefore cannot disconnect this node from
    /// the Raft leader.
    /// </summary>
    /// <exception cref="ArgumentException">The ID is invalid or is this node's own.</exception>
    /// <exception cref="InvalidOperationException">The network has stopped.</exception>
    public PeerLink SetPeer(NodeId node, PeerAddress address, Incarnation incarnation) =>
        SetPeer(node, _context.Roster.Newest(node) is { } newest && newest.Incarnation > incarnation ? newest.Advertised : address);

    /// <summary>Returns the link to a peer, or null if the peer is unknown or removed.</summary>
    public PeerLink? Find(NodeId node) => _links.GetValueOrDefault(node);

    /// <summary>Closes a peer's connections and rejects it until it is added again. Returns false if it was unknown.</summary>
    public bool RemovePeer(NodeId node)
    {
        PeerLink? link;
        lock (_gate)
        {
            _context.Roster.Remove(node);
            if (_links.TryGetValue(node, out link))
            {
                _links = _links.Remove(node);
                link.Close(LinkEndReason.Removed);
                _ending.RemoveAll(task => task.IsCompleted);
                _ending.Add(link.EndAsync());
            }
        }

        _context.Live.Close(LinkEndReason.Removed, connection => connection is InboundConnection && connection.Peer.Node == node);
        return link is not null;
    }

    /// <summary>Returns the highest format level that a peer reported in its last handshake, or null before its first handshake.</summary>
    public FormatLevel? LevelOf(NodeId node) => _context.Roster.Newest(node)?.Level;

    /// <summary>Disconnects and rejects peers that do not support the format level <paramref name="level"/>.</summary>
    public void Require(FormatLevel level)
    {
        NodeId[] below = _context.Roster.Require(level);
        _context.Live.Close(LinkEndReason.BelowLevel, connection => below.Contains(connection.Peer.Node));
    }

    /// <summary>
    /// Sets the cluster secret for future handshakes. If the secret is required, also closes existing unauthenticated connections within 2
    /// seconds.
    /// </summary>
    public void Authenticate(PeerAuthentication authentication) => _context.Authenticate(authentication);

    /// <summary>
    /// Serves a connection that a listener accepted (<see cref="PeerListener"/>). The task ends when the connection may be
    /// disposed, and never fails.
    /// </summary>
    public Task AcceptAsync(ConnectionContext connection) => _reception.ServeAsync(connection);

    /// <summary>
    /// Drains in-flight work and then closes all connections, each phase within <see cref="PeerOptions.DrainMax"/>. The token aborts the
    /// draining. Idempotent.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _stopping ??= StopOnceAsync([.. _links.Values], cancellationToken);
        }
    }

    /// <summary>Stops the network if necessary and releases its resources.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync(CancellationToken.None);
        _reception.Dispose();
        _context.Dispose();
    }

    private async Task StopOnceAsync(PeerLink[] links, CancellationToken cancellationToken)
    {
        await Task.Yield(); // Yield so that the rest runs outside the caller's lock.
        Task[] draining = [.. links.Select(link => link.DrainAsync()), _reception.DrainAsync()];
        try
        {
            await Task.WhenAll(draining).WaitAsync(PeerOptions.DrainMax, _context.Time, cancellationToken);
        }
        catch (Exception late) when (late is TimeoutException or OperationCanceledException)
        {
            LogDrainCut(_context.Log, draining.Count(task => !task.IsCompleted));
        }

        Array.ForEach(links, link => link.Close(LinkEndReason.Stopping));
        _context.Live.Close(LinkEndReason.Stopping, connection => connection is InboundConnection);
        Task[] removed;
        lock (_gate)
        {
            removed = [.. _ending];
        }

        try
        {
            // Only a handler that ignores cancellation can exceed this timeout.
            Task[] ending = [.. links.Select(link => link.EndAsync()), .. removed, _reception.Places.CloseAsync()];
            await Task.WhenAll(ending).WaitAsync(PeerOptions.DrainMax, _context.Time, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            LogHandlersRemain(_context.Log, PeerOptions.DrainMax);
        }
    }

    /// <summary>Creates and registers the outbound link to a peer. The caller must hold the lock.</summary>
    private PeerLink Add(NodeId node, PeerAddress address)
    {
        PeerLink link = new(node, address, _dialler, Chance, _context);
        _links = _links.Add(node, link);
        if (_isStarted)
        {
            link.Start();
        }

        return link;
    }

    /// <summary>
    /// Learns a peer's address from its inbound handshake, because this node's metadata may not have the address of a moved or new node. If
    /// that peer is the Raft leader, the metadata cannot catch up until this node can send it responses.
    /// </summary>
    private void OnCaller(PeerIdentity caller, bool isNewer)
    {
        if (isNewer)
        {
            _context.Live.Outdate(caller);
        }

        lock (_gate)
        {
            if (_stopping is not null || !_context.Roster.IsNewest(caller))
            {
                return; // The network is stopping, or the peer was removed or has restarted since the handshake.
            }

            if (!_links.TryGetValue(caller.Node, out PeerLink? link))
            {
                _ = Add(caller.Node, caller.Advertised);
                return;
            }

            if (isNewer || !link.IsConnected(PeerLane.Urgent))
            {
                link.Move(caller.Advertised);
            }

            link.Poke();
        }
    }

    private double Chance()
    {
        lock (_drawing)
        {
            return _jitter.NextDouble();
        }
    }

    [LoggerMessage(3400, LogLevel.Warning, "Peer connections were closed with data in flight; {Count} had not drained")]
    private static partial void LogDrainCut(ILogger logger, int count);

    [LoggerMessage(3401, LogLevel.Error, "Handlers are still running {Time} after their connections ended; the node stops without them")]
    private static partial void LogHandlersRemain(ILogger logger, TimeSpan time);
}
