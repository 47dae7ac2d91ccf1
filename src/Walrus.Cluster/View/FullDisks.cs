using System.Collections.Immutable;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Which nodes refuse entries because their disks are full. Each tells the others when that changes, when it has a new connection to one, and every
/// <see cref="Limits.FullDiskNoticeInterval"/>, because a message may be lost. A node that was never full sends nothing. Others count a disk as full until it
/// has had room for <see cref="Limits.FullDiskRest"/>: retention frees a little again and again, and each time a share of all segments would go there and back.
/// </summary>
/// <remarks>To be put together in this order: <see cref="RegisterWith"/> the services, make the network, <see cref="Join"/>, start the network.</remarks>
public sealed class FullDisks : IPeerMessageHandler, IPeerObserver
{
    /// <summary>The payload is one byte: 1 when the sender's disk is full, or was lately, else 0.</summary>
    internal static readonly MessageKind Kind = new(1);

    private readonly LogEngine _engine;
    private readonly NodeId _own;
    private readonly TimeProvider _time;
    private readonly TriggeredLoop _loop;
    private ImmutableDictionary<NodeId, Incarnation> _others = ImmutableDictionary<NodeId, Incarnation>.Empty;
    private PeerNetwork? _network;
    private volatile bool _hasBeenFull;
    private long _hasRoomSince;

    /// <summary>Follows this node's store, and sends nothing before <see cref="RunAsync"/>.</summary>
    public FullDisks(LogEngine engine, NodeId own, TimeProvider time)
    {
        _engine = engine;
        _own = own;
        _time = time;
        _loop = new TriggeredLoop(Limits.FullDiskNoticeInterval, time);
        engine.DiskFullChanged += (_, _) => OnOwn();
        _hasBeenFull = engine.IsDiskFull;
    }

    /// <summary>
    /// A disk is full, or has room again, this node's or, as far as it knows, another's. Raised by a thread of the engine or of a link, which waits: take note
    /// and return.
    /// </summary>
    public event EventHandler? Changed;

    /// <summary>Whether a node's disk is full, as far as this one knows. What it said in an earlier life does not count.</summary>
    public bool IsFull(NodeLife life) =>
        life.Node == _own ? _engine.IsDiskFull : Volatile.Read(ref _others).TryGetValue(life.Node, out Incarnation said) && said >= life.Incarnation;

    /// <summary>Adds what this takes from other nodes to the services of a network that has not started.</summary>
    public void RegisterWith(PeerServices services) => services.OnMessage(ClusterChannels.Notices, Kind, this).Observe(this);

    /// <summary>From here on others are told by <paramref name="network"/>. Once.</summary>
    public void Join(PeerNetwork network) => _network = network;

    /// <summary>Tells the others until the token is cancelled.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task RunAsync(CancellationToken cancellationToken) => _loop.RunAsync(TellAsync, Limits.FailoverLookPause, cancellationToken);

    /// <inheritdoc/>
    public void Connected(PeerIdentity peer, PeerLane lane)
    {
        if (lane == ClusterChannels.Notices.Lane && _hasBeenFull)
        {
            _loop.Trigger();
        }
    }

    /// <inheritdoc/>
    public ValueTask HandleAsync(PeerMessage message, CancellationToken cancellationToken)
    {
        PeerIdentity from = message.From;
        Incarnation known = Volatile.Read(ref _others).GetValueOrDefault(from.Node);
        if (message.Payload.Length != 1 || from.Incarnation < known)
        {
            return ValueTask.CompletedTask;
        }

        bool isFull = message.Payload.Span[0] != 0;
        _ = isFull
            ? ImmutableInterlocked.Update(ref _others, static (others, from) => others.SetItem(from.Node, from.Incarnation), from)
            : ImmutableInterlocked.TryRemove(ref _others, from.Node, out _);
        if (isFull ? from.Incarnation > known : known.Value > 0)
        {
            Changed?.Invoke(this, EventArgs.Empty);
        }

        return ValueTask.CompletedTask;
    }

    private void OnOwn()
    {
        _hasBeenFull = true;
        Volatile.Write(ref _hasRoomSince, _time.GetTimestamp());
        _loop.Trigger();
        Changed?.Invoke(this, EventArgs.Empty);
    }

    private ValueTask TellAsync(CancellationToken cancellationToken)
    {
        if (_hasBeenFull && _network is { } network)
        {
            bool isFull = _engine.IsDiskFull || _time.GetElapsedTime(Volatile.Read(ref _hasRoomSince)) < Limits.FullDiskRest;
            byte[] notice = [isFull ? (byte)1 : (byte)0];
            foreach (PeerLink link in network.Peers)
            {
                _ = link.TrySend(ClusterChannels.Notices, Kind, notice); // Those that have no connection are told when they have one.
            }
        }

        return ValueTask.CompletedTask;
    }
}
