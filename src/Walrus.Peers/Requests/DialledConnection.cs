using System.Diagnostics.CodeAnalysis;

namespace Walrus.Peers;

/// <summary>The side that dialled: sends messages and requests, and matches what comes back with what waits for it.</summary>
internal sealed class DialledConnection : IFrameSink
{
    private readonly Lock _gate = new();
    private readonly ConnectionSettings _settings;
    private readonly RequestTable<PendingRequest> _requests = new(Limits.PeerRequestsInFlightMax);
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isClosed;

    public DialledConnection(FrameConnection frames, PeerIdentity peer, ConnectionSettings settings)
    {
        Frames = frames;
        Peer = peer;
        _settings = settings;
    }

    /// <summary>The node that answered.</summary>
    public PeerIdentity Peer { get; }

    /// <summary>The connection itself.</summary>
    public FrameConnection Frames { get; }

    /// <summary>Requests without an answer.</summary>
    public int InFlight
    {
        get
        {
            lock (_gate)
            {
                return _requests.Count;
            }
        }
    }

    /// <summary>Runs until the connection ends; afterwards nothing waits for an answer.</summary>
    public async Task<LinkEndReason> RunAsync()
    {
        LinkEndReason reason = await Frames.RunAsync(this);
        PendingRequest[] lost;
        lock (_gate)
        {
            _isClosed = true;
            lost = _requests.TakeAll();
        }

        _idle.TrySetResult();
        foreach (PendingRequest request in lost)
        {
            request.Complete(PeerAnswer.Without(PeerOutcome.LinkLost));
        }

        return reason;
    }

    /// <summary>Takes no more requests, waits for the answers to those in flight, and lets the connection end when its queue is empty.</summary>
    public async Task DrainAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            SignalIdle();
        }

        await _idle.Task;
        Frames.Queue.Finish();
        await Frames.Written;
    }

    /// <summary>Sends a request. The payload may change once this method has returned its task.</summary>
    public async ValueTask<PeerAnswer> RequestAsync(FrameHeader header, PeerPayload payload, TimeSpan timeout, CancellationToken cancellationToken)
    {
        PendingRequest pending = new();
        (SendOutcome outcome, ulong correlation) = Open(pending, header, payload, timeout);
        if (outcome != SendOutcome.Queued)
        {
            return PeerAnswer.Without(outcome == SendOutcome.QueueFull ? PeerOutcome.QueueFull : PeerOutcome.LinkDown);
        }

        await using CancellationTokenRegistration cancelled = cancellationToken.UnsafeRegister(
            static (state, token) =>
            {
                (DialledConnection connection, ulong correlation) = ((DialledConnection, ulong))state!;
                connection.Cancel(correlation, token);
            },
            (this, correlation));
        return await pending.Answer;
    }

    /// <summary>The caller has stopped waiting for that request.</summary>
    public void Cancel(ulong correlation, CancellationToken token)
    {
        if (TryTake(correlation, out PendingRequest? request))
        {
            SendCancel(correlation);
            request.Cancel(token);
        }
    }

    public ValueTask<LinkEndReason> TakeAsync(Frame frame) => new(Take(frame));

    public ValueTask EndAsync() => ValueTask.CompletedTask;

    public long Sweep(long now)
    {
        long next;
        List<(ulong Correlation, PendingRequest Request)>? expired;
        lock (_gate)
        {
            expired = _requests.TakeExpired(now, out next);
            if (expired is not null)
            {
                SignalIdle();
            }
        }

        foreach ((ulong correlation, PendingRequest request) in expired ?? [])
        {
            SendCancel(correlation);
            request.Complete(PeerAnswer.Without(PeerOutcome.TimedOut));
        }

        return next;
    }

    private LinkEndReason Take(Frame frame) => frame.Header.Kind switch
    {
        FrameKind.Answer => TakeAnswer(frame),
        FrameKind.Refusal => TakeAnswer(frame),
        _ => LinkEndReason.WrongState,
    };

    private LinkEndReason TakeAnswer(Frame frame)
    {
        if (TryTake(frame.Header.Correlation, out PendingRequest? request))
        {
            request.Complete(frame.Header.Kind == FrameKind.Answer
                ? PeerAnswer.Answered(_settings.Payloads.Copy(frame.Payload))
                : PeerAnswer.Refused(new RefusalCode(frame.Header.Code), RefusalText.Read(frame.Payload)));
            return LinkEndReason.None;
        }

        return WasIssued(frame.Header.Correlation) ? LinkEndReason.None : LinkEndReason.WrongState; // Too late, or to nothing.
    }

    private (SendOutcome Outcome, ulong Correlation) Open(PendingRequest pending, FrameHeader header, in PeerPayload payload, TimeSpan timeout)
    {
        long deadline = Deadline(timeout);
        lock (_gate)
        {
            if (_isClosed)
            {
                return (SendOutcome.LinkDown, 0);
            }

            if (!_requests.HasRoom)
            {
                return (SendOutcome.QueueFull, 0);
            }

            // Numbered and queued in one step: the other side relies on ascending numbers.
            SendOutcome outcome = Frames.Queue.TryAdd(header with { Correlation = _requests.Next }, payload);
            if (outcome != SendOutcome.Queued)
            {
                return (outcome, 0);
            }

            return (outcome, _requests.Add(pending, deadline));
        }
    }

    private bool TryTake(ulong correlation, [NotNullWhen(true)] out PendingRequest? request)
    {
        lock (_gate)
        {
            bool taken = _requests.TryTake(correlation, out request);
            SignalIdle();
            return taken;
        }
    }

    private void SignalIdle()
    {
        if (_isClosed && _requests.Count == 0)
        {
            _idle.TrySetResult();
        }
    }

    private bool WasIssued(ulong correlation)
    {
        lock (_gate)
        {
            return _requests.WasIssued(correlation);
        }
    }

    /// <summary>Best effort: if the queue is full, the handler runs to its end and its answer is dropped.</summary>
    private void SendCancel(ulong correlation) => Frames.Queue.TryAdd(new FrameHeader(FrameKind.Cancel, Correlation: correlation), PeerPayload.Empty);

    private long Deadline(TimeSpan timeout) =>
        _settings.Time.GetTimestamp() + (long)(timeout.TotalSeconds * _settings.Time.TimestampFrequency);
}
