using System.Diagnostics.Metrics;

namespace Walrus.Peers;

/// <summary>Peer connection metrics, tagged with the node ID. Recording traffic does not allocate.</summary>
internal sealed class PeerMeter(Meter meter) : IDisposable
{
    public const string Name = "Walrus.Peers";

    private static readonly string[] Lanes = ["urgent", "normal", "bulk"];
    private static readonly string[] Ends = [.. Enum.GetNames<LinkEndReason>().Select(Words)];
    private static readonly string[] Outcomes = [.. Enum.GetNames<PeerOutcome>().Select(Words)];

    private readonly UpDownCounter<long> _active = meter.CreateUpDownCounter<long>(
        "walrus.peers.connections",
        "{connection}",
        "Connections between nodes that passed the handshake, by direction and traffic class (the 'lane' label).");
    private readonly Counter<long> _ended =
        meter.CreateCounter<long>("walrus.peers.connections.ended", "{connection}", "Connections between nodes that ended, by reason.");
    private readonly Counter<long> _rejected = meter.CreateCounter<long>(
        "walrus.peers.handshakes.refused", "{handshake}", "Handshakes that failed, by reason and by the rejecting side.");
    private readonly Counter<long> _framesSent =
        meter.CreateCounter<long>("walrus.peers.frames.sent", "{frame}", "Frames sent to peers, by lane.");
    private readonly Counter<long> _framesReceived =
        meter.CreateCounter<long>("walrus.peers.frames.received", "{frame}", "Frames received, by lane.");
    private readonly Counter<long> _bytesSent = meter.CreateCounter<long>("walrus.peers.sent", "By", "Bytes sent to peers, by lane.");
    private readonly Counter<long> _bytesReceived = meter.CreateCounter<long>("walrus.peers.received", "By", "Bytes received, by lane.");
    private readonly Counter<long> _lost = meter.CreateCounter<long>(
        "walrus.peers.messages.dropped",
        "{message}",
        "Messages that were not sent, or were queued when their connection ended, by reason.");
    private readonly Counter<long> _unhandled = meter.CreateCounter<long>(
        "walrus.peers.messages.unhandled", "{message}", "Messages and requests that no service is registered for.");
    private readonly Counter<long> _handlerFailures =
        meter.CreateCounter<long>(
            "walrus.peers.handlers.failed",
            "{call}",
            "Unhandled exceptions while processing messages from other nodes. Each indicates a bug.");
    private readonly Counter<long> _requests =
        meter.CreateCounter<long>("walrus.peers.requests", "{request}", "Requests to other nodes, by outcome.");

    public static PeerMeter Of(NodeId node) => new(new Meter(new MeterOptions(Name) { Tags = [new("walrus.node.id", node.Value)] }));

    public void Opened(bool isDialled, PeerLane lane) => _active.Add(1, Direction(isDialled), Lane(lane));

    public void Ended(bool isDialled, PeerLane lane, LinkEndReason reason)
    {
        _active.Add(-1, Direction(isDialled), Lane(lane));
        _ended.Add(1, new KeyValuePair<string, object?>("reason", Ends[(int)reason]));
    }

    /// <summary>Counts a failed handshake. <paramref name="isOurs"/> is true if this node rejected the peer.</summary>
    public void Rejected(HandshakeError reason, bool isOurs) => _rejected.Add(
        1,
        new KeyValuePair<string, object?>("reason", Words(reason.ToString())),
        new KeyValuePair<string, object?>("by", isOurs ? "us" : "them"));

    public void Sent(PeerLane lane, int frames, long bytes)
    {
        _framesSent.Add(frames, Lane(lane));
        _bytesSent.Add(bytes, Lane(lane));
    }

    public void Received(PeerLane lane, int frames, long bytes)
    {
        _framesReceived.Add(frames, Lane(lane));
        _bytesReceived.Add(bytes, Lane(lane));
    }

    /// <summary>Counts a message that was dropped because it could not be queued for sending.</summary>
    public void Dropped(SendOutcome why) =>
        _lost.Add(1, new KeyValuePair<string, object?>("reason", why == SendOutcome.QueueFull ? "queue_full" : "link_down"));

    /// <summary>Counts queued messages that were lost when their connection closed.</summary>
    public void Lost(int messages) => _lost.Add(messages, new KeyValuePair<string, object?>("reason", "link_lost"));

    public void Unhandled() => _unhandled.Add(1);

    public void HandlerFailed() => _handlerFailures.Add(1);

    public void Requested(PeerOutcome outcome) => _requests.Add(1, new KeyValuePair<string, object?>("outcome", Outcomes[(int)outcome]));

    public void Dispose() => meter.Dispose();

    private static KeyValuePair<string, object?> Lane(PeerLane lane) => new("lane", Lanes[(int)lane]);

    private static KeyValuePair<string, object?> Direction(bool isDialled) => new("direction", isDialled ? "out" : "in");

    /// <summary>Converts PascalCase to snake_case.</summary>
    private static string Words(string name) =>
        string.Concat(
            name.Select((letter, index) =>
                char.IsUpper(letter) && index > 0 ? $"_{char.ToLowerInvariant(letter)}" : $"{char.ToLowerInvariant(letter)}"));
}
