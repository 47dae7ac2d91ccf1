using System.Threading.Channels;

namespace Walrus.Peers.Tests;

/// <summary>An observer and a message handler whose calls a test awaits.</summary>
internal sealed class Recorder : IPeerObserver, IPeerMessageHandler
{
    private readonly Channel<(PeerIdentity Peer, PeerLane Lane)> _connected = Channel.CreateUnbounded<(PeerIdentity Peer, PeerLane Lane)>();
    private readonly Channel<(NodeId Peer, PeerLane Lane, LinkEndReason Reason, int Lost)> _ended =
        Channel.CreateUnbounded<(NodeId, PeerLane, LinkEndReason, int)>();
    private readonly Channel<(PeerLane Lane, HandshakeError Refusal, bool IsOurs, string Text)> _refused =
        Channel.CreateUnbounded<(PeerLane, HandshakeError, bool, string)>();
    private readonly Channel<byte[]> _messages = Channel.CreateUnbounded<byte[]>();

    public Task<(PeerIdentity Peer, PeerLane Lane)> ConnectedAsync() => _connected.Reader.ReadAsync().AsTask().Soon();

    public Task<(NodeId Peer, PeerLane Lane, LinkEndReason Reason, int Lost)> EndedAsync() => _ended.Reader.ReadAsync().AsTask().Soon();

    public Task<(PeerLane Lane, HandshakeError Refusal, bool IsOurs, string Text)> RefusedAsync() =>
        _refused.Reader.ReadAsync().AsTask().Soon();

    /// <summary>The end of one lane; ends of others are skipped.</summary>
    public async Task<(NodeId Peer, PeerLane Lane, LinkEndReason Reason, int Lost)> EndedAsync(PeerLane lane)
    {
        while (true)
        {
            (NodeId Peer, PeerLane Lane, LinkEndReason Reason, int Lost) end = await EndedAsync();
            if (end.Lane == lane)
            {
                return end;
            }
        }
    }

    public Task<byte[]> MessageAsync() => _messages.Reader.ReadAsync().AsTask().Soon();

    public void Connected(PeerIdentity peer, PeerLane lane) => _connected.Writer.TryWrite((peer, lane));

    public void Disconnected(NodeId peer, PeerLane lane, LinkEndReason reason, int messagesLost) =>
        _ended.Writer.TryWrite((peer, lane, reason, messagesLost));

    public void Rejected(NodeId peer, PeerLane lane, HandshakeError refusal, bool isOurs, string text) =>
        _refused.Writer.TryWrite((lane, refusal, isOurs, text));

    public ValueTask HandleAsync(PeerMessage message, CancellationToken cancellationToken)
    {
        _messages.Writer.TryWrite(message.Payload.ToArray());
        return ValueTask.CompletedTask;
    }
}
