using System.Collections.Immutable;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Walrus.Peers;

/// <summary>
/// A node's links to the other nodes of its cluster: dials those that it is told of, and serves those that call.
/// </summary>
/// <remarks>
/// <para>How a service uses it:</para>
/// <list type="number">
/// <item>It has a channel, <c>new PeerChannel(7, PeerLane.Normal)</c>, the same on all nodes, and numbers its message kinds. The lane says with which services it shares a
/// connection: Raft is on the urgent one, what clients wait for on the normal one, catch-up on the bulk one.</item>
/// <item>It registers handlers with <see cref="PeerServices"/> before <see cref="Start"/>: <see cref="IPeerMessageHandler"/> for one-way messages,
/// <see cref="IPeerRequestHandler"/>; and an <see cref="IPeerObserver"/> when it wants to know about losses.</item>
/// <item>It sends through <see cref="Find"/>: <see cref="PeerLink.TrySend"/> (never waits, may drop and says so), <see cref="PeerLink.SendAsync"/> (waits for room),
/// <see cref="PeerLink.RequestAsync"/> (one answer, one outcome).</item>
/// <item>It handles the outcomes: a message that was queued may be lost with its connection, and a request that timed out may have been carried out. There are
/// no retries here: whether something may be repeated only the service knows.</item>
/// </list>
/// <para>The set of peers comes from outside and may change at any time: <see cref="SetPeer(NodeId, PeerAddress)"/>, <see cref="RemovePeer"/>. Where a peer is, its own calls tell too: when it
/// cannot be reached, or has started anew, it is dialled where it says that it is. Nodes that this one was not told of are peers as soon as they call, when
/// they belong to the
/// cluster: they may have joined while this one was away, and it could not learn of them if it could not answer.</para>
/// <para>Bad input ends the connection it came from, is counted by reason (meter <c>Walrus.Peers</c>), and does nothing else.</para>
/// </remarks>
public sealed partial class PeerNetwork : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Task> _ending = [];
    private readonly PeerContext _context;
    private readonly Dialler _dialler;
    private readonly PeerReception _reception;
    private readonly Random _jitter;
    private readonly Lock _drawing = new();
    private volatile ImmutableSortedDictionary<NodeId, PeerLink> _links = ImmutableSortedDictionary<NodeId, PeerLink>.Empty; // Replaced under the lock.
    private bool _isStarted;
    private Task? _stopping;

    /// <summary>A network that does nothing before <see cref="Start"/>.</summary>
    /// <param name="options">This node's identity and bounds.</param>
    /// <param name="services">What it does for others; may be added to until the start.</param>
    /// <param name="connections">Makes connections: <see cref="SocketConnectionFactory"/>, or a test's own. Not disposed.</param>
    /// <param name="jitter">Spreads reconnection; used by one thread at a time.</param>
    /// <param name="time">The clock.</param>
    /// <param name="loggers">Where logs go.</param>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    public PeerNetwork(
        PeerOptions options, PeerServices services, IConnectionFactory connections, Random jitter, TimeProvider time, ILoggerFactory loggers)
    {
        options.Validate();
        _context = new PeerContext(options, services, time, loggers.CreateLogger<PeerNetwork>());
        _dialler = new Dialler(connections, _context);
        _reception = new PeerReception(_context, OnCaller);
        _jitter = jitter;
    }

    /// <summary>This node's identity and bounds.</summary>
    public PeerOptions Options => _context.Options;

    /// <summary>What is open or rented now: for tests of leaks.</summary>
    internal (int Connections, int Accepted, int Payloads) Counts => (_context.Live.All.Count, _reception.Places.Count, _context.Payloads.Outstanding);

    /// <summary>The peers that it dials.</summary>
    public IReadOnlyList<PeerLink> Peers => [.. _links.Values];

    /// <summary>Begins to dial and to serve. Services do not change from here on.</summary>
    /// <exception cref="InvalidOperationException">It was started or stopped before.</exception>
    public void Start()
    {
        lock (_gate)
        {
            if (_isStarted || _stopping is not null)
            {
                throw new InvalidOperationException("A network starts once.");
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

    /// <summary>
    /// Names a peer and its address, or a new address of one that is known: then its connections are made anew. A peer that was removed is welcome again.
    /// </summary>
    /// <exception cref="ArgumentException">It is this node itself, or no node.</exception>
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
    /// As above, with the address that a peer had in one of its lives. When a later one has called or answered, the peer is where that one says that it is:
    /// metadata may be older than what the peer tells, and a node that followed it could not answer the very leader that brings it up to date.
    /// </summary>
    /// <exception cref="ArgumentException">It is this node itself, or no node.</exception>
    /// <exception cref="InvalidOperationException">The network has stopped.</exception>
    public PeerLink SetPeer(NodeId node, PeerAddress address, Incarnation incarnation) =>
        SetPeer(node, _context.Roster.Newest(node) is { } newest && newest.Incarnation > incarnation ? newest.Advertised : address);

    /// <summary>The link to a peer; null for a node that was not named or was removed.</summary>
    public PeerLink? Find(NodeId node) => _links.GetValueOrDefault(node);

    /// <summary>Forgets a peer: its connections end, in both directions, and it is refused until it is set again. False when it was not known.</summary>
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

        _context.Live.Close(LinkEndReason.Removed, connection => connection is AcceptedConnection && connection.Peer.Node == node);
        return link is not null;
    }

    /// <summary>What a peer's build reads and writes, by its last introduction; null before it has introduced itself.</summary>
    public FormatLevel? LevelOf(NodeId node) => _context.Roster.Newest(node)?.Level;

    /// <summary>The cluster is at <paramref name="level"/>: nodes of older builds are refused from here on, and connections with them end.</summary>
    public void Require(FormatLevel level)
    {
        NodeId[] below = _context.Roster.Require(level);
        _context.Live.Close(LinkEndReason.BelowLevel, connection => below.Contains(connection.Peer.Node));
    }

    /// <summary>Uses the cluster secret in later handshakes. If it is required, closes the connections that were opened without it.</summary>
    public void Authenticate(PeerAuthentication authentication) => _context.Authenticate(authentication);

    /// <summary>
    /// Serves a connection that a listener accepted (<see cref="PeerListener"/>). The task ends when the connection may be
    /// disposed, and never fails.
    /// </summary>
    public Task AcceptAsync(ConnectionContext connection) => _reception.ServeAsync(connection);

    /// <summary>
    /// Takes no more, lets what is in flight end, then closes everything; each of the two within <see cref="Limits.PeerDrainMax"/>. May be called again; the
    /// token cuts the first part short.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return _stopping ??= StopOnceAsync([.. _links.Values], cancellationToken);
        }
    }

    /// <summary>Stops, if that has not happened, and releases everything.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync(CancellationToken.None);
        _reception.Dispose();
        _context.Dispose();
    }

    private async Task StopOnceAsync(PeerLink[] links, CancellationToken cancellationToken)
    {
        await Task.Yield(); // The caller holds the lock.
        Task[] draining = [.. links.Select(link => link.DrainAsync()), _reception.DrainAsync()];
        try
        {
            await Task.WhenAll(draining).WaitAsync(Limits.PeerDrainMax, _context.Time, cancellationToken);
        }
        catch (Exception late) when (late is TimeoutException or OperationCanceledException)
        {
            LogDrainCut(_context.Log, draining.Count(task => !task.IsCompleted));
        }

        Array.ForEach(links, link => link.Close(LinkEndReason.Stopping));
        _context.Live.Close(LinkEndReason.Stopping, connection => connection is AcceptedConnection);
        Task[] removed;
        lock (_gate)
        {
            removed = [.. _ending];
        }

        try
        {
            // Only a handler that ignores its cancellation can be late here.
            Task[] ending = [.. links.Select(link => link.EndAsync()), .. removed, _reception.Places.CloseAsync()];
            await Task.WhenAll(ending).WaitAsync(Limits.PeerDrainMax, _context.Time, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            LogHandlersRemain(_context.Log, Limits.PeerDrainMax);
        }
    }

    /// <summary>With the lock held.</summary>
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
    /// A call tells where its caller is. There may be no other source: a node that has moved cannot change the metadata before it is reached, and one that
    /// joined while this node was away is not in the metadata that this node has. Without a way back to it, this node could not answer when it leads Raft.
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
                return; // Removed, or overtaken by its next incarnation, since the handshake: that one says where the node is.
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

    [LoggerMessage(3400, LogLevel.Warning, "Links were closed with data in flight; {Count} had not drained")]
    private static partial void LogDrainCut(ILogger logger, int count);

    [LoggerMessage(3401, LogLevel.Error, "Handlers are still running {Time} after their connections ended; the node stops without them")]
    private static partial void LogHandlersRemain(ILogger logger, TimeSpan time);
}
