namespace Walrus.Peers;

/// <summary>Sends messages and requests to one peer, until that peer is removed. Thread-safe.</summary>
/// <remarks>
/// Delivery is at most once, and ordered per channel within one connection. Messages are handled one at a time; requests start in order and
/// then run concurrently. Queued frames are lost when a connection closes.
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

    /// <summary>True if the connection to this peer for the given lane (traffic class) is currently open.</summary>
    public bool IsConnected(PeerLane lane) => _lanes[(int)lane].Current is not null;

    /// <summary>
    /// Completes when the connection for the given lane (traffic class) is open. It may close again before the caller uses it.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task WaitConnectedAsync(PeerLane lane, CancellationToken cancellationToken) =>
        _lanes[(int)lane].Connected.WaitAsync(cancellationToken);

    /// <summary>
    /// Queues a one-way message without waiting. The payload is copied before the call returns. Does not allocate in steady state.
    /// </summary>
    /// <exception cref="ArgumentException">The payload exceeds the frame size limit.</exception>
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
    /// Queues a one-way message, waiting for capacity in FIFO order. The payload must not change until the task completes. Returns
    /// <see cref="SendOutcome.LinkDown"/> instead of waiting for a connection.
    /// </summary>
    /// <exception cref="ArgumentException">The payload exceeds the frame size limit.</exception>
    /// <exception cref="OperationCanceledException">The wait was cancelled. Nothing was sent.</exception>
    public ValueTask<SendOutcome> SendAsync(PeerChannel channel, MessageKind kind, PeerPayload payload, CancellationToken cancellationToken)
    {
        CheckSize(payload);
        FrameHeader header = new(FrameKind.Message, channel.Number, kind.Value);
        return Lane(channel)?.Queue.AddAsync(header, payload, cancellationToken) ?? new ValueTask<SendOutcome>(SendOutcome.LinkDown);
    }

    /// <summary>
    /// Sends a request and returns the result, which the caller disposes. The payload is copied before the task is returned. A full queue
    /// yields <see cref="PeerOutcome.QueueFull"/> without waiting.
    /// </summary>
    /// <remarks>
    /// The timeout may be at most <see cref="PeerOptions.WaitMax"/>. It fires up to <see cref="PeerOptions.SweepInterval"/> late, and a
    /// very short timeout may take up to <see cref="PeerOptions.SweepIntervalMax"/> to fire.
    /// </remarks>
    /// <exception cref="ArgumentException">The payload is too large or the timeout is out of range.</exception>
    /// <exception cref="OperationCanceledException">Cancelled. The peer is notified, but may have executed the request.</exception>
    public async ValueTask<PeerResponse> RequestAsync(
        PeerChannel channel, MessageKind kind, PeerPayload payload, TimeSpan timeout, CancellationToken cancellationToken)
    {
        CheckSize(payload);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, PeerOptions.WaitMax);
        cancellationToken.ThrowIfCancellationRequested();
        FrameHeader header = new(FrameKind.Request, channel.Number, kind.Value);
        PeerResponse response = Lane(channel) is { } connection
            ? await connection.RequestAsync(header, payload, timeout, cancellationToken)
            : PeerResponse.Without(PeerOutcome.LinkDown);
        _context.Meter.Requested(response.Outcome);
        return response;
    }

    /// <summary>
    /// Starts one connect loop per lane (traffic class). The loops start in the background, because the caller may hold a lock.
    /// </summary>
    internal void Start() => _running = Task.WhenAll(_lanes.Select(lane => BackgroundWork.Start(lane.RunAsync)));

    internal void Move(PeerAddress address) => Array.ForEach(_lanes, lane => lane.Move(address));

    internal void Poke() => Array.ForEach(_lanes, lane => lane.Poke());

    internal void Close(LinkEndReason reason) => Array.ForEach(_lanes, lane => lane.Close(reason));

    internal Task DrainAsync() => Task.WhenAll(_lanes.Select(lane => lane.DrainAsync()));

    /// <summary>
    /// Waits until all connections to this peer have stopped. Call after <see cref="Close"/> or <see cref="DrainAsync"/>.
    /// </summary>
    internal async Task EndAsync()
    {
        await _running;
        Array.ForEach(_lanes, lane => lane.Dispose());
    }

    private void CheckSize(in PeerPayload payload)
    {
        if (payload.Length > _context.Options.FrameBytesMax)
        {
            throw new ArgumentException(
                $"A payload of {payload.Length} bytes is larger than the {_context.Options.FrameBytesMax} that a frame may have.",
                nameof(payload));
        }
    }

    private OutboundConnection? Lane(PeerChannel channel) => _lanes[(int)channel.Lane].Current;
}
