namespace Walrus.Peers;

/// <summary>
/// The link to one other node: what this node sends to it, and the answers that come back. Safe for concurrent use; got from
/// <see cref="PeerNetwork.SetPeer(NodeId, PeerAddress)"/> and valid until the peer is removed, after which it takes nothing.
/// </summary>
/// <remarks>
/// Order: what one caller sends on one channel reaches the handlers in that order (messages one at a time; requests are started in order and then overlap).
/// Between channels, and across a lost connection, there is no order. A connection that is lost takes with it what was queued: nothing is sent twice, and
/// nothing is kept for the next connection.
/// </remarks>
public sealed class PeerLink
{
    private readonly LinkLane[] _lanes;
    private readonly PeerContext _context;
    private Task _running = Task.CompletedTask;

    internal PeerLink(NodeId node, PeerAddress address, Dialler dialler, Func<double> chance, PeerContext context)
    {
        Node = node;
        _context = context;
        _lanes = [.. Enum.GetValues<PeerLane>().Select(lane => new LinkLane(node, lane, address, dialler, chance, context))];
    }

    /// <summary>The node at the other end.</summary>
    public NodeId Node { get; }

    /// <summary>Whether messages are taken on a lane now.</summary>
    public bool IsConnected(PeerLane lane) => _lanes[(int)lane].Current is not null;

    /// <summary>Completes when a lane is connected; it may be lost again by then.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task WaitConnectedAsync(PeerLane lane, CancellationToken cancellationToken) => _lanes[(int)lane].Connected.WaitAsync(cancellationToken);

    /// <summary>
    /// Sends a one-way message if there is a connection and room in its queue, and says so. The payload may change as soon as the call returns.
    /// Allocates nothing in steady state.
    /// </summary>
    /// <exception cref="ArgumentException">The payload is larger than a frame may be.</exception>
    public SendOutcome TrySend(PeerChannel channel, MessageKind kind, PeerPayload payload)
    {
        CheckSize(payload);
        FrameHeader header = new(FrameKind.Message, channel.Number, kind.Value);
        SendOutcome outcome = Lane(channel)?.Queue.TryAdd(header, payload) ?? SendOutcome.LinkDown;
        if (outcome != SendOutcome.Queued)
        {
            _context.Meter.Dropped(outcome);
        }

        return outcome;
    }

    /// <summary>
    /// Sends a one-way message after waiting for room in the queue. The payload must not change until the task has completed. Calls that wait are served in
    /// order. Does not wait for a connection: without one the outcome is <see cref="SendOutcome.LinkDown"/>, also when it is lost while waiting.
    /// </summary>
    /// <exception cref="ArgumentException">The payload is larger than a frame may be.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled while waiting; nothing was sent.</exception>
    public ValueTask<SendOutcome> SendAsync(PeerChannel channel, MessageKind kind, PeerPayload payload, CancellationToken cancellationToken)
    {
        CheckSize(payload);
        FrameHeader header = new(FrameKind.Message, channel.Number, kind.Value);
        return Lane(channel)?.Queue.AddAsync(header, payload, cancellationToken) ?? new ValueTask<SendOutcome>(SendOutcome.LinkDown);
    }

    /// <summary>
    /// Sends a request and waits for its end. Expected ends are outcomes of the answer, which the caller disposes. The payload may change as soon as the call
    /// has returned its task. Does not wait for room: too much under way is <see cref="PeerOutcome.QueueFull"/>.
    /// </summary>
    /// <param name="channel">Where; its order holds for requests, too.</param>
    /// <param name="kind">What.</param>
    /// <param name="payload">The question.</param>
    /// <param name="timeout">
    /// How long to wait, up to <see cref="Limits.PeerWaitMax"/>; met to within <see cref="Limits.PeerSweepInterval"/>; one below
    /// <see cref="Limits.PeerSweepIntervalMax"/> may take that long.
    /// </param>
    /// <param name="cancellationToken">Stops the wait and tells the other side; the request may have been carried out.</param>
    /// <exception cref="ArgumentException">The payload is larger than a frame may be, or the timeout is out of range.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<PeerAnswer> RequestAsync(
        PeerChannel channel, MessageKind kind, PeerPayload payload, TimeSpan timeout, CancellationToken cancellationToken)
    {
        CheckSize(payload);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, Limits.PeerWaitMax);
        cancellationToken.ThrowIfCancellationRequested();
        FrameHeader header = new(FrameKind.Request, channel.Number, kind.Value);
        PeerAnswer answer = Lane(channel) is { } connection
            ? await connection.RequestAsync(header, payload, timeout, cancellationToken)
            : PeerAnswer.Without(PeerOutcome.LinkDown);
        _context.Meter.Requested(answer.Outcome);
        return answer;
    }

    /// <summary>The caller may hold a lock, so nothing of the link runs inline.</summary>
    internal void Start() => _running = Task.WhenAll(_lanes.Select(lane => BackgroundWork.Start(lane.RunAsync)));

    internal void Move(PeerAddress address) => Array.ForEach(_lanes, lane => lane.Move(address));

    internal void Poke() => Array.ForEach(_lanes, lane => lane.Poke());

    internal void Close(LinkEndReason reason) => Array.ForEach(_lanes, lane => lane.Close(reason));

    /// <summary>Lets every lane finish what is in flight.</summary>
    internal Task DrainAsync() => Task.WhenAll(_lanes.Select(lane => lane.DrainAsync()));

    /// <summary>After <see cref="Close"/> or <see cref="DrainAsync"/>: completes when nothing runs any more.</summary>
    internal async Task EndAsync()
    {
        await _running;
        Array.ForEach(_lanes, lane => lane.Dispose());
    }

    private void CheckSize(in PeerPayload payload)
    {
        if (payload.Length > _context.Options.FrameBytesMax)
        {
            throw new ArgumentException($"A payload of {payload.Length} bytes is larger than the {_context.Options.FrameBytesMax} that a frame may have.", nameof(payload));
        }
    }

    private DialledConnection? Lane(PeerChannel channel) => _lanes[(int)channel.Lane].Current;
}
