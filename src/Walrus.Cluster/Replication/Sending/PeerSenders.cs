using System.Threading.Channels;
using Walrus.Peers;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Schedules replication messages with one lazily started loop per peer. Segments send one message each, round-robin, so that none starves.
/// Messages are built just before sending, which limits memory. Thread-safe.
/// </summary>
internal sealed class PeerSenders(PeerNetwork network, ReplicationLog log, CancellationToken stop)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, Channel<Sendable>> _turns = [];
    private readonly List<Task> _loops = [];

    /// <summary>True if the connection that carries replication traffic to <paramref name="peer"/> is open.</summary>
    public bool IsConnected(NodeId peer) => network.Find(peer)?.IsConnected(ClusterChannels.Replication.Lane) ?? false;

    /// <summary>Schedules <paramref name="item"/> for sending, unless it is already scheduled.</summary>
    public void Call(NodeId peer, Sendable item)
    {
        if (item.TryMark())
        {
            _ = TurnsAt(peer).Writer.TryWrite(item);
        }
    }

    /// <summary>Sends a best-effort message without waiting.</summary>
    public void TrySend(NodeId peer, MessageKind kind, PeerPayload payload) =>
        network.Find(peer)?.TrySend(ClusterChannels.Replication, kind, payload);

    /// <summary>Waits for all loops to exit. Cancel the stop token first.</summary>
    public Task EndAsync()
    {
        lock (_gate)
        {
            return Task.WhenAll(_loops);
        }
    }

    private Channel<Sendable> TurnsAt(NodeId peer)
    {
        lock (_gate)
        {
            return _turns.GetValueOrDefault(peer) ?? Start(peer);
        }
    }

    /// <summary>Starts the send loop for a peer. This is a separate method so that the caller's fast path allocates no closure.</summary>
    private Channel<Sendable> Start(NodeId peer)
    {
        Channel<Sendable> turns = Channel.CreateUnbounded<Sendable>(new UnboundedChannelOptions { SingleReader = true });
        _turns.Add(peer, turns);
        _loops.Add(BackgroundWork.Start(() => RunAsync(peer, turns.Reader), CancellationToken.None));
        return turns;
    }

    private async Task RunAsync(NodeId peer, ChannelReader<Sendable> turns)
    {
        try
        {
            while (await turns.WaitToReadAsync(stop))
            {
                while (turns.TryRead(out Sendable? item))
                {
                    item.Unmark();
                    await TakeTurnAsync(peer, item);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The host is stopping.
        }
    }

    private async ValueTask TakeTurnAsync(NodeId peer, Sendable item)
    {
        try
        {
            if (network.Find(peer) is not { } link)
            {
                item.OnNoLink();
            }
            else if (await item.SendAsync(link, stop))
            {
                Call(peer, item);
            }
        }
        catch (Exception defect) when (defect is not OperationCanceledException)
        {
            log.SendingFailed(peer, defect);
        }
    }
}
