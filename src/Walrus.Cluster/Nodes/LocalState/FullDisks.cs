using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Tracks which nodes have full disks. A node that has ever been full broadcasts its status on change, on connect and every
/// <see cref="DiskNoticeInterval"/>. It reports full until it has had free space for <see cref="DiskRest"/>, so that
/// leadership does not flap.
/// </summary>
/// <remarks>Call <see cref="RegisterWith"/> and <see cref="Join"/> before the network starts.</remarks>
public sealed class FullDisks : IPeerMessageHandler, IPeerObserver
{
    /// <summary>Interval at which a node resends its disk-full status.</summary>
    public static readonly TimeSpan DiskNoticeInterval = TimeSpan.FromSeconds(10);

    /// <summary>How long a node whose disk was full must have free space again before it may lead segments.</summary>
    public static readonly TimeSpan DiskRest = TimeSpan.FromMinutes(10);

    /// <summary>The payload is one byte: 1 if the sender's disk is or recently was full, else 0.</summary>
    internal static readonly MessageKind Kind = new(1);

    private readonly LogEngine _engine;
    private readonly NodeId _own;
    private readonly TimeProvider _time;
    private readonly TriggeredLoop _loop;
    private ImmutableDictionary<NodeId, Incarnation> _others = ImmutableDictionary<NodeId, Incarnation>.Empty;
    private PeerNetwork? _network;
    private volatile bool _hasBeenFull;
    private long _hasRoomSince;

    /// <summary>Subscribes to the engine's disk status. Broadcasting starts with <see cref="RunAsync"/>.</summary>
    public FullDisks(LogEngine engine, NodeId own, TimeProvider time)
    {
        _engine = engine;
        _own = own;
        _time = time;
        _loop = new TriggeredLoop(DiskNoticeInterval, time);
        engine.DiskFullChanged += (_, _) => OnOwn();
        _hasBeenFull = engine.IsDiskFull;
    }

    /// <summary>Raised when any node's disk status changes. Handlers run on an engine or network thread and must not block.</summary>
    public event EventHandler? Changed;

    /// <summary>True if the node's disk is known to be full. Reports from older incarnations are ignored.</summary>
    public bool IsFull(NodeIncarnation incarnation) =>
        incarnation.Node == _own
            ? _engine.IsDiskFull
            : Volatile.Read(ref _others).TryGetValue(incarnation.Node, out Incarnation reported) && reported >= incarnation.Incarnation;

    /// <summary>Registers the notification handler. Call before the network starts.</summary>
    public void RegisterWith(PeerServices services) => services.OnMessage(ClusterChannels.Notices, Kind, this).Observe(this);

    /// <summary>Attaches the network for broadcasts. Call once.</summary>
    public void Join(PeerNetwork network) => _network = network;

    /// <summary>Broadcasts the local disk status until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        _loop.RunAsync(TellAsync, TriggeredLoop.FailoverLookPause, cancellationToken);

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
        if (isFull)
        {
            _ = ImmutableInterlocked.Update(ref _others, static (others, from) => others.SetItem(from.Node, from.Incarnation), from);
        }
        else
        {
            _ = ImmutableInterlocked.TryRemove(ref _others, from.Node, out _);
        }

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
            bool isFull = _engine.IsDiskFull || _time.GetElapsedTime(Volatile.Read(ref _hasRoomSince)) < DiskRest;
            byte[] notice = [isFull ? (byte)1 : (byte)0];
            foreach (PeerLink link in network.Peers)
            {
                _ = link.TrySend(ClusterChannels.Notices, Kind, notice); // Disconnected peers are notified when they reconnect.
            }
        }

        return ValueTask.CompletedTask;
    }
}
