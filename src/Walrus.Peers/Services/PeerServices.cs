using System.Collections.Frozen;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Peers;

/// <summary>The registry of peer message handlers and connection observers. Immutable after <see cref="PeerNetwork.Start"/>.</summary>
public sealed class PeerServices
{
    private readonly Dictionary<(ushort Channel, ushort Kind), Registration> _open = [];
    private readonly List<IPeerObserver> _observers = [];
    private FrozenDictionary<(ushort Channel, ushort Kind), Registration>? _closed;

    /// <summary>The observers, in registration order.</summary>
    internal IReadOnlyList<IPeerObserver> Observers => _observers;

    /// <summary>Registers a handler of one-way messages.</summary>
    /// <exception cref="InvalidOperationException">The channel and kind already have a handler, or the network has started.</exception>
    public PeerServices OnMessage(PeerChannel channel, MessageKind kind, IPeerMessageHandler handler) =>
        Add(channel, kind, new Registration(Message: handler));

    /// <summary>Registers a handler of requests.</summary>
    /// <exception cref="InvalidOperationException">The channel and kind already have a handler, or the network has started.</exception>
    public PeerServices OnRequest(PeerChannel channel, MessageKind kind, IPeerRequestHandler handler) =>
        Add(channel, kind, new Registration(Request: handler));

    /// <summary>
    /// Registers a request handler that joining nodes without an ID may also call (<see cref="PeerOptions.TakesGuests"/>).
    /// </summary>
    /// <exception cref="InvalidOperationException">The channel and kind already have a handler, or the network has started.</exception>
    public PeerServices OnGuestRequest(PeerChannel channel, MessageKind kind, IPeerRequestHandler handler) =>
        Add(channel, kind, new Registration(Request: handler, IsForGuests: true));

    /// <summary>Adds an observer.</summary>
    /// <exception cref="InvalidOperationException">The network has started.</exception>
    public PeerServices Observe(IPeerObserver observer)
    {
        ThrowIfClosed();
        _observers.Add(observer);
        return this;
    }

    internal void Close() => _closed ??= _open.ToFrozenDictionary();

    /// <summary>Returns the frame's handler, or null if there is none or the sender may not call it.</summary>
    internal Registration? Find(in FrameHeader header, bool isGuest) =>
        _closed is not null
            && _closed.TryGetValue((header.Channel, header.Code), out Registration? found)
            && (found.IsForGuests || !isGuest) ? found : null;

    private PeerServices Add(PeerChannel channel, MessageKind kind, Registration registration)
    {
        ThrowIfClosed();
        return _open.TryAdd((channel.Number, kind.Value), registration)
            ? this
            : throw new InvalidOperationException($"Channel {channel}, kind {kind} has a handler already.");
    }

    private void ThrowIfClosed()
    {
        if (_closed is not null)
        {
            throw new InvalidOperationException("Services must be registered before the network starts.");
        }
    }
}

/// <summary>The message handler or request handler of one channel and kind.</summary>
internal sealed record Registration(
    IPeerMessageHandler? Message = null, IPeerRequestHandler? Request = null, bool IsForGuests = false);

/// <summary>Handles one kind of one-way message.</summary>
public interface IPeerMessageHandler
{
    /// <summary>
    /// Handles a message. Calls are sequential and ordered per channel and connection. An exception is logged, and delivery continues. The
    /// payload is valid until the task completes, and the token is cancelled when the connection closes.
    /// </summary>
    ValueTask HandleAsync(PeerMessage message, CancellationToken cancellationToken);
}

/// <summary>Handles one kind of peer request.</summary>
public interface IPeerRequestHandler
{
    /// <summary>
    /// Handles a request. A channel's requests start in the order in which they were sent, and run concurrently after their first await. An
    /// exception is returned as <see cref="PeerErrorCode.HandlerFailed"/>. The payload is valid until the task completes. The token is
    /// cancelled when the client stops waiting.
    /// </summary>
    ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken);

    /// <summary>
    /// Awaited before each <see cref="HandleAsync"/>, so that the handler can apply backpressure. The channel's later requests wait too.
    /// Must throw only if the token is cancelled, which means that the connection closed and the request is dropped.
    /// </summary>
    ValueTask WaitForRoomAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>
    /// Called for a request that the transport rejected without calling <see cref="HandleAsync"/>. A handler that must preserve order can
    /// then reject the requests that follow. The call comes before any later request is handled, but earlier requests may still be running.
    /// Must not block or keep the payload.
    /// </summary>
    void NotTaken(PeerMessage request)
    {
    }
}

/// <summary>
/// An inbound message or request. The payload is valid only until the handler's task completes. <paramref name="From"/> has no node ID for
/// a joining node.
/// </summary>
public readonly record struct PeerMessage(PeerIdentity From, ushort Channel, MessageKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// The sender's trusted TLS certificate, or null without TLS. The certificate of a joining node without an ID may have any name.
    /// </summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>True if <see cref="Certificate"/> was issued for <paramref name="node"/>.</summary>
    public bool HasCertificateOf(NodeId node) =>
        Certificate?.MatchesHostname(PeerTls.NameOf(node), allowWildcards: false, allowCommonName: false) == true;
}
