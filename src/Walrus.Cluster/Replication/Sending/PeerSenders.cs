using System.Threading.Channels;
using Walrus.Peers;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Sends replication's messages, by a loop for each peer that begins when it is first needed: everything that has some takes turns, one message each, so that
/// no busy or lagging segment starves the others. What waits is marks, not messages: the memory is that of one message and the link's own queue. Thread-safe.
/// </summary>
internal sealed class PeerSenders(PeerNetwork network, ReplicationLog log, CancellationToken stop)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, Channel<Sendable>> _turns = [];
    private readonly List<Task> _loops = [];

    /// <summary>Whether messages to <paramref name="peer"/> are taken now.</summary>
    public bool IsConnected(NodeId peer) => network.Find(peer)?.IsConnected(ClusterChannels.Replication.Lane) ?? false;

    /// <summary>Gives <paramref name="item"/> a turn at <paramref name="peer"/>, if it does not have one yet.</summary>
    public void Call(NodeId peer, Sendable item)
    {
        if (item.TryMark())
        {
            _ = TurnsAt(peer).Writer.TryWrite(item);
        }
    }

    /// <summary>Sends a message that may be lost, if there is room.</summary>
    public void TrySend(NodeId peer, MessageKind kind, PeerPayload payload) => network.Find(peer)?.TrySend(ClusterChannels.Replication, kind, payload);

    /// <summary>Completes when no loop runs any more; the token was cancelled before.</summary>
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

    /// <summary>By itself because what the lambda sees is an object that is made when its method begins.</summary>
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
            // That is how it ends.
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
