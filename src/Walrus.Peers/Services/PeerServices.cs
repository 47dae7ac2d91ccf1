using System.Collections.Frozen;
using System.Security.Cryptography.X509Certificates;

namespace Walrus.Peers;

/// <summary>
/// What a node does for its peers: handlers by channel and kind, and observers of its links. The composition root fills it before
/// <see cref="PeerNetwork.Start"/>; afterwards it does not change.
/// </summary>
public sealed class PeerServices
{
    private readonly Dictionary<(ushort Channel, ushort Kind), Registration> _open = [];
    private readonly List<IPeerObserver> _observers = [];
    private FrozenDictionary<(ushort Channel, ushort Kind), Registration>? _closed;

    /// <summary>Told what happens to links, in the order of their registration.</summary>
    internal IReadOnlyList<IPeerObserver> Observers => _observers;

    /// <summary>Registers a handler of one-way messages.</summary>
    /// <exception cref="InvalidOperationException">There is one for that channel and kind, or the network has started.</exception>
    public PeerServices OnMessage(PeerChannel channel, MessageKind kind, IPeerMessageHandler handler) => Add(channel, kind, new Registration(Message: handler));

    /// <summary>Registers a handler of requests.</summary>
    /// <exception cref="InvalidOperationException">There is one for that channel and kind, or the network has started.</exception>
    public PeerServices OnRequest(PeerChannel channel, MessageKind kind, IPeerRequestHandler handler) => Add(channel, kind, new Registration(Request: handler));

    /// <summary>
    /// Registers a handler of requests that nodes without an id may send, too (<see cref="PeerOptions.TakesGuests"/>): how a new node asks to become a member.
    /// </summary>
    /// <exception cref="InvalidOperationException">There is one for that channel and kind, or the network has started.</exception>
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

    /// <summary>No more changes.</summary>
    internal void Close() => _closed ??= _open.ToFrozenDictionary();

    /// <summary>What handles that, if the sender may ask for it.</summary>
    internal Registration? Find(in FrameHeader header, bool isGuest) =>
        _closed is not null && _closed.TryGetValue((header.Channel, header.Code), out Registration? found) && (found.IsForGuests || !isGuest) ? found : null;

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
            throw new InvalidOperationException("Services are registered before the network starts.");
        }
    }
}

/// <summary>What is registered for a channel and kind: one of the two.</summary>
internal sealed record Registration(
    IPeerMessageHandler? Message = null, IPeerRequestHandler? Request = null, bool IsForGuests = false);

/// <summary>Takes the one-way messages of one kind.</summary>
public interface IPeerMessageHandler
{
    /// <summary>
    /// Takes a message. The messages and requests of a channel from one connection come one at a time, in the order in which they were sent; the
    /// next one waits for this task. An exception is counted and logged, and the next message comes all the same.
    /// </summary>
    /// <param name="message">Its payload is valid until the task completes.</param>
    /// <param name="cancellationToken">Cancelled when the connection has ended.</param>
    ValueTask HandleAsync(PeerMessage message, CancellationToken cancellationToken);
}

/// <summary>Answers the requests of one kind.</summary>
public interface IPeerRequestHandler
{
    /// <summary>
    /// Answers a request. The method is called for the requests of a channel one after another, in the order in which they were sent, and the next call
    /// comes when this one has returned its task: what it does before its first wait is done in order, what comes after runs beside the others.
    /// An exception is counted, logged and answered as <see cref="RefusalCode.HandlerFailed"/>.
    /// </summary>
    /// <param name="request">Its payload is valid until the task completes.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting for the answer.</param>
    ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken);

    /// <summary>
    /// Awaited before each <see cref="HandleAsync"/>; the later requests of the channel wait behind it, in their order. Throws only when it is cancelled.
    /// </summary>
    /// <param name="cancellationToken">Cancelled when the connection has ended. The request is not handled then.</param>
    ValueTask WaitForRoomAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <summary>
    /// A request was refused without being handled, because too many are open: for handlers that must not let a later one overtake it. Called before any later
    /// request of the connection is handled, perhaps beside earlier ones; must not wait.
    /// </summary>
    /// <param name="request">Its payload is valid until this returns.</param>
    void NotTaken(PeerMessage request)
    {
    }
}

/// <summary>What came from a peer. The payload is valid until the handler's task has completed: decode or copy what is to stay.</summary>
/// <param name="From">The sender, as it introduced itself; of a guest, the node is none.</param>
/// <param name="Channel">The number of the channel.</param>
/// <param name="Kind">What it is about.</param>
/// <param name="Payload">Its bytes.</param>
public readonly record struct PeerMessage(PeerIdentity From, ushort Channel, MessageKind Kind, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The sender's trusted TLS certificate, or null without TLS. A guest's certificate may have any name.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>True if <see cref="Certificate"/> was issued for <paramref name="node"/>.</summary>
    public bool HasCertificateOf(NodeId node) =>
        Certificate?.MatchesHostname(PeerTls.NameOf(node), allowWildcards: false, allowCommonName: false) == true;
}
