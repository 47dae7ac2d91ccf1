using Walrus.Peers;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// Sends Raft messages as one-way peer messages (docs/internals/formats/raft-messages.md). Snapshot chunks use the separate connection for
/// bulk data, so that they do not delay heartbeats. Losses are reported to the host, which retransmits.
/// </summary>
/// <remarks>
/// Startup order: <see cref="RegisterWith"/>, create the network, start the host, <see cref="Join"/>, start the network. Messages are
/// dropped until <see cref="Join"/> is called. A message addressed to a member ID that a node had before its disk was replaced
/// (<see cref="RaftMember"/>) still reaches that node, and its Raft core drops the message.
/// </remarks>
public sealed class PeerTransport : IRaftTransport, IPeerMessageHandler, IPeerObserver
{
    private PeerNetwork? _network;
    private RaftHost? _host;

    /// <summary>The channel for all Raft messages except snapshot chunks.</summary>
    public static PeerChannel Channel { get; } = new(1, PeerLane.Urgent);

    /// <summary>The channel of <see cref="SnapshotChunk"/>s.</summary>
    public static PeerChannel SnapshotChannel { get; } = new(2, PeerLane.Bulk);

    /// <summary>The peer message kind of all Raft messages. The payload identifies the Raft message type.</summary>
    public static Peers.MessageKind Kind { get; } = new(1);

    /// <summary>Registers the inbound handlers. Call before the network starts.</summary>
    public void RegisterWith(PeerServices services) =>
        services.OnMessage(Channel, Kind, this).OnMessage(SnapshotChannel, Kind, this).Observe(this);

    /// <summary>Attaches the peer network and the host that receives inbound messages. Call once.</summary>
    /// <exception cref="ArgumentException">The network's frame size limit is too small.</exception>
    public void Join(PeerNetwork network, RaftHost host)
    {
        if (network.Options.FrameBytesMax < MessageReader.BytesMax)
        {
            throw new ArgumentException(
                $"Raft's messages need frames of {MessageReader.BytesMax} bytes, but FrameBytesMax is {network.Options.FrameBytesMax}.",
                nameof(network));
        }

        Volatile.Write(ref _host, host);
        Volatile.Write(ref _network, network);
    }

    /// <inheritdoc/>
    public void Send(Message message)
    {
        if (Volatile.Read(ref _network)?.Find(RaftMember.NodeOf(message.To)) is not { } link)
        {
            return; // The network does not know that node yet, or it was removed.
        }

        byte[] buffer = BytePool.Rent(MessageWriter.Bytes(message));
        int bytes = MessageWriter.Write(message, buffer);
        PeerChannel channel = message is SnapshotChunk ? SnapshotChannel : Channel;
        SendOutcome outcome = link.TrySend(channel, Kind, new PeerPayload(buffer.AsMemory(0, bytes)));
        BytePool.Return(buffer);
        if (outcome != SendOutcome.Queued)
        {
            Volatile.Read(ref _host)?.ReportUnreachable(message.To);
        }
    }

    /// <summary>
    /// Decodes an inbound message. Drops and counts it if it is malformed or its sender ID does not match the connection.
    /// </summary>
    public ValueTask HandleAsync(PeerMessage message, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _host) is { } host)
        {
            MessageReadOutcome outcome = MessageReader.TryRead(message.Payload.Span, out Message? read);
            if (outcome == MessageReadOutcome.Read && RaftMember.NodeOf(read!.From) == message.From.Node)
            {
                _ = host.Receive(read);
            }
            else
            {
                host.ReportUnreadable(
                    message.From.Node,
                    outcome == MessageReadOutcome.Read
                        ? "the message's sender ID does not match the node that sent it"
                        : outcome.ToString());
            }
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>Reports the peer as unreachable, because in-flight messages may have been lost.</summary>
    public void Disconnected(NodeId peer, PeerLane lane, LinkEndReason reason, int messagesLost)
    {
        if (Volatile.Read(ref _host) is not { } host)
        {
            return;
        }

        foreach (NodeId member in host.Status.Members.All)
        {
            if (RaftMember.NodeOf(member) == peer)
            {
                host.ReportUnreachable(member);
            }
        }
    }
}
