using Microsoft.AspNetCore.Connections;

namespace Walrus.Peers;

/// <summary>The client side of a peer connection. Sends messages and requests, and correlates the responses.</summary>
internal sealed class OutboundConnection(
    ConnectionContext socket, SecuredTransport transport, PeerIdentity peer, PeerLane lane, PeerContext context)
    : FrameConnection(transport.Pipes, peer, lane, context)
{
    private readonly Lock _gate = new();
    // The pending requests. To complete a request exactly once, only the code that removes it from this table may complete it.
    private readonly RequestTable<TaskCompletionSource<PeerResponse>> _requests = new(PeerOptions.PeerRequestsInFlightMax);
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isClosed;

    public override bool IsOutbound => true;

    /// <summary>Runs until the connection closes, then fails all pending requests.</summary>
    public override async Task<LinkEndReason> RunAsync()
    {
        LinkEndReason reason = await base.RunAsync();
        lock (_gate)
        {
            _isClosed = true;
            _requests.TakeExpired(long.MaxValue, out _)?.ForEach(lost => lost.Item.SetResult(PeerResponse.Without(PeerOutcome.LinkLost)));
            SignalIdle();
        }

        return reason;
    }

    /// <summary>Disposes this connection, its TLS stream and its socket. Call after <see cref="RunAsync"/> has completed.</summary>
    public async Task ReleaseAsync(bool isOrderly)
    {
        Dispose();
        if (!isOrderly)
        {
            socket.Abort();
        }

        await transport.DisposeAsync();
        await ConnectionEnding.CloseAsync(socket, isOrderly, Context.Time);
    }

    /// <summary>
    /// Sends a request. The payload is copied before this method returns its task, so the caller can then reuse the buffer.
    /// </summary>
    public async ValueTask<PeerResponse> RequestAsync(
        FrameHeader header, PeerPayload payload, TimeSpan timeout, CancellationToken cancellationToken)
    {
        TaskCompletionSource<PeerResponse> response = new(TaskCreationOptions.RunContinuationsAsynchronously);
        long deadline = Liveness.After(Context.Time.GetTimestamp(), timeout, Context.Time);
        ulong correlation;
        lock (_gate)
        {
            // Assign the correlation ID and enqueue atomically, because the server requires increasing IDs.
            SendOutcome outcome = _isClosed ? SendOutcome.LinkDown
                : _requests.HasRoom ? Queue.TryAdd(header with { Correlation = _requests.Next }, payload)
                : SendOutcome.QueueFull;
            if (outcome != SendOutcome.Queued)
            {
                return PeerResponse.Without(outcome == SendOutcome.QueueFull ? PeerOutcome.QueueFull : PeerOutcome.LinkDown);
            }

            correlation = _requests.Add(response, deadline);
        }

        await using CancellationTokenRegistration cancelled = cancellationToken.UnsafeRegister(
            static (state, token) =>
            {
                (OutboundConnection connection, ulong correlation) = ((OutboundConnection, ulong))state!;
                connection.Cancel(correlation, token);
            },
            (this, correlation));
        return await response.Task;
    }

    /// <summary>
    /// Runs the base class's keep-alive and idle checks, and times out overdue requests. Returns the earliest idle or request deadline.
    /// </summary>
    public override long Sweep(long now)
    {
        long silent = base.Sweep(now);
        lock (_gate)
        {
            var expired = _requests.TakeExpired(now, out long next);
            foreach ((ulong correlation, TaskCompletionSource<PeerResponse> response) in expired ?? [])
            {
                SendCancel(correlation);
                response.SetResult(PeerResponse.Without(PeerOutcome.TimedOut));
            }

            SignalIdle();
            return Math.Min(silent, next);
        }
    }

    protected override Task EndRequestsAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            SignalIdle();
            return _idle.Task;
        }
    }

    protected override ValueTask<LinkEndReason> TakeAsync(Frame frame)
    {
        if (frame.Header.Kind is not (FrameKind.Answer or FrameKind.Refusal))
        {
            return new(LinkEndReason.WrongState);
        }

        Take(frame.Header.Correlation, out bool wasIssued)?.SetResult(frame.Header.Kind == FrameKind.Answer
            ? PeerResponse.Answered(Context.Payloads.Copy(frame.Payload))
            : PeerResponse.Rejected(new PeerErrorCode(frame.Header.Code), PeerErrorText.Read(frame.Payload)));
        // A late response is harmless, but an ID that was never issued is a protocol violation.
        return new(wasIssued ? LinkEndReason.None : LinkEndReason.WrongState);
    }

    /// <summary>Cancels a pending request locally and notifies the peer.</summary>
    private void Cancel(ulong correlation, CancellationToken token)
    {
        if (Take(correlation, out _) is { } response)
        {
            SendCancel(correlation);
            response.SetCanceled(token);
        }
    }

    private TaskCompletionSource<PeerResponse>? Take(ulong correlation, out bool wasIssued)
    {
        lock (_gate)
        {
            wasIssued = _requests.WasIssued(correlation);
            TaskCompletionSource<PeerResponse>? response = _requests.Take(correlation);
            SignalIdle();
            return response;
        }
    }

    private void SignalIdle()
    {
        if (_isClosed && _requests.Count == 0)
        {
            _idle.TrySetResult();
        }
    }

    /// <summary>
    /// Tells the peer to cancel a request. If the send queue is full, nothing is sent: the remote handler finishes and its response is
    /// dropped.
    /// </summary>
    private void SendCancel(ulong correlation) =>
        Queue.TryAdd(new FrameHeader(FrameKind.Cancel, Correlation: correlation), PeerPayload.Empty);
}
