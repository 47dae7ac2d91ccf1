using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Tracks queued and in-flight requests, and matches responses by order. State changes under one lock, and callers are completed outside
/// it. Performs no I/O and reads no clock.
/// </summary>
/// <remarks>
/// Frames are serialized only up to the in-flight limit.
/// </remarks>
internal sealed class RequestQueue
{
    // Cancelled and expired requests are purged from the send queue once they exceed both this count and half of the queue's length. This
    // amortizes the cost of the scan.
    private const int SettledWaitingTolerated = 64;

    private readonly Lock _lock = new();
    private readonly RingDeque<PendingRequest> _waiting = new();
    private readonly RingDeque<PendingRequest> _inFlight = new();
    private readonly int _inFlightMax;
    private readonly long _timeoutTicks;
    private int _framesInFlight;
    private long _heardAt;
    private int _settledWaiting;
    private Func<Exception>? _closed;

    public RequestQueue(int inFlightMax, long timeoutTicks)
    {
        _inFlightMax = inFlightMax;
        _timeoutTicks = timeoutTicks;
    }

    /// <inheritdoc cref="WalrusClientOptions.ProgressExtendsTimeout"/>
    public bool ProgressExtendsTimeout { get; init; }

    /// <summary>True when a request waits to be written.</summary>
    public bool HasWaiting
    {
        get
        {
            lock (_lock)
            {
                return _waiting.Count > _settledWaiting;
            }
        }
    }

    /// <summary>The length of the send queue, including cancelled and expired requests.</summary>
    internal int WaitingIncludingSettled
    {
        get
        {
            lock (_lock)
            {
                return _waiting.Count;
            }
        }
    }

    /// <summary>Appends a request.</summary>
    /// <exception cref="OperationCanceledException">
    /// The token is cancelled. It is checked under the lock, so a <see cref="Cancel"/> call that came before this one is not lost.
    /// </exception>
    /// <exception cref="ObjectDisposedException">The client was disposed. <see cref="Close"/> can specify another exception.</exception>
    public void Submit(PendingRequest request, long now, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_closed is not null)
            {
                throw _closed();
            }

            request.Begin(now + _timeoutTicks, cancellationToken);
            request.IsWaiting = true;
            _waiting.AddLast(request);
        }
    }

    /// <summary>
    /// Serializes queued requests until <paramref name="bytesTarget"/> or the in-flight limit is reached. Serialized requests count as
    /// sent. With <paramref name="isOriginalOnly"/>, it stops at a request that <see cref="RejectExtensions"/> would fail.
    /// </summary>
    /// <returns>
    /// A frame in the caller's memory (<see cref="PendingRequest.BorrowedFrame"/>) to send after the output buffer, or empty if there is
    /// none.
    /// </returns>
    public ReadOnlyMemory<byte> TakeForWriting(FrameBuffer output, int bytesTarget, long now, bool isOriginalOnly = false)
    {
        lock (_lock)
        {
            ReadOnlyMemory<byte> borrowed = default;
            while (_closed is null && _waiting.Count > 0)
            {
                PendingRequest request = _waiting[0];
                if (request.IsSettled || request.IsWritten)
                {
                    _settledWaiting -= request.IsSettled ? 1 : 0;
                    RemoveFirstWaiting();
                    continue;
                }

                if (_framesInFlight == _inFlightMax || output.WrittenBytes >= bytesTarget || !borrowed.IsEmpty
                    || (isOriginalOnly && !request.IsOriginal))
                {
                    break;
                }

                request.Write(output);
                borrowed = request.BorrowedFrame;
                _heardAt = _framesInFlight == 0 ? now : _heardAt;
                _framesInFlight++;
                if (!request.IsInFlight)
                {
                    request.IsInFlight = true;
                    _inFlight.AddLast(request);
                }
            }

            return borrowed;
        }
    }

    /// <summary>Records progress: bytes have arrived, even a partial response, or an upload has advanced.</summary>
    public void Heard(long now)
    {
        lock (_lock)
        {
            _heardAt = now;
        }
    }

    /// <summary>
    /// The time at which the connection counts as dead: two request timeouts without any bytes while requests are in flight. Null if none
    /// are in flight. TCP alone can take 15 minutes to detect this.
    /// </summary>
    public long? SilentAt
    {
        get
        {
            lock (_lock)
            {
                return _framesInFlight > 0 ? _heardAt + (2 * _timeoutTicks) : null;
            }
        }
    }

    /// <summary>Returns the request that the next response belongs to, or null if none is in flight.</summary>
    public PendingRequest? NextAnswered()
    {
        lock (_lock)
        {
            return Head();
        }
    }

    /// <summary>Passes a response to the oldest request in flight.</summary>
    public void Accept(in Answer answer, long now)
    {
        PendingRequest request;
        bool isSettled;
        lock (_lock)
        {
            request = Head() ?? throw new InvalidOperationException("Received a response with no request in flight.");
            _framesInFlight--;
            isSettled = request.Accept(answer);
            if (isSettled && request.IsWaiting)
            {
                // A batch that stopped at an error has unsent frames, so it is still at the head of the send queue. Remove it.
                RemoveFirstWaiting();
            }
            else if (!isSettled)
            {
                request.Deadline = now + _timeoutTicks;
            }

            Head();
        }

        if (isSettled)
        {
            request.Publish();
        }
    }

    /// <summary>
    /// Cancels a request. If it was already sent, it stays in the in-flight queue so that its response can be matched and discarded.
    /// </summary>
    public void Cancel(PendingRequest request, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            // Request objects are pooled. A late cancellation belongs to an earlier use of the object, which had another token.
            if (request.IsSettled || request.CancellationToken != cancellationToken)
            {
                return;
            }

            Settle(request, new OperationCanceledException(cancellationToken));
        }

        request.Publish();
    }

    /// <summary>
    /// Fails expired requests and returns the earliest remaining deadline, or null. The second argument of <paramref name="failureOf"/> is
    /// true if the request may have been sent.
    /// </summary>
    public long? Expire(long now, Func<PendingRequest, bool, Exception> failureOf)
    {
        List<PendingRequest> expired = [];
        long? earliest = null;
        lock (_lock)
        {
            Collect(_inFlight, skipInFlight: false);
            Collect(_waiting, skipInFlight: true);
            foreach (PendingRequest request in expired)
            {
                Settle(request, failureOf(request, request.PendingResponseCount > 0));
            }
        }

        Publish(expired);
        return earliest;

        void Collect(RingDeque<PendingRequest> requests, bool skipInFlight)
        {
            for (int i = 0; i < requests.Count; i++)
            {
                PendingRequest request = requests[i];
                if (request.IsSettled || (skipInFlight && request.IsInFlight))
                {
                    continue;
                }

                if (ProgressExtendsTimeout && _framesInFlight > 0)
                {
                    request.Deadline = Math.Max(request.Deadline, _heardAt + _timeoutTicks);
                }

                if (request.Deadline <= now)
                {
                    expired.Add(request);
                }
                else
                {
                    earliest = Math.Min(earliest ?? long.MaxValue, request.Deadline);
                }
            }
        }
    }

    /// <summary>
    /// Handles a lost connection. Repeatable requests return to the front of the send queue in order, and other in-flight requests fail.
    /// </summary>
    public void Break(Predicate<PendingRequest> mayRepeat, Func<PendingRequest, Exception> failureOf)
    {
        List<PendingRequest> failed = [];
        lock (_lock)
        {
            for (int i = _inFlight.Count - 1; i >= 0; i--)
            {
                PendingRequest request = _inFlight[i];
                if (!request.IsSettled && request.PendingResponseCount > 0 && !mayRepeat(request))
                {
                    Settle(request, failureOf(request));
                    failed.Add(request);
                }

                request.Rewind();
                if (!request.IsSettled && !request.IsWaiting)
                {
                    request.IsWaiting = true;
                    _waiting.AddFirst(request);
                }
            }

            _inFlight.RemoveWhere(static _ => true);
            _framesInFlight = 0;
        }

        failed.Reverse();
        Publish(failed);
    }

    /// <summary>Fails all current and future requests.</summary>
    /// <param name="rejection">Creates the exception for unsent requests.</param>
    /// <param name="failureOf">Creates the exception for requests that may have been sent.</param>
    public void Close(Func<Exception> rejection, Func<PendingRequest, Exception> failureOf)
    {
        lock (_lock)
        {
            _closed ??= rejection; // This stops the writer, so requests that are requeued below are not sent.
        }

        Break(static request => request.IsRepeatable, failureOf);
        FailWaiting(rejection);
    }

    /// <summary>Fails the waiting requests that the original Walrus does not have.</summary>
    public void RejectExtensions()
    {
        List<PendingRequest> rejected = [];
        lock (_lock)
        {
            for (int i = 0; i < _waiting.Count; i++)
            {
                if (_waiting[i] is { IsSettled: false, IsOriginal: false } request)
                {
                    rejected.Add(request);
                }
            }

            foreach (PendingRequest request in rejected)
            {
                Settle(request, new BrokerTooOldException());
            }
        }

        Publish(rejected);
    }

    /// <summary>Fails all requests that wait to be sent.</summary>
    public void FailWaiting(Func<Exception> rejection)
    {
        List<PendingRequest> rejected = [];
        lock (_lock)
        {
            for (int i = 0; i < _waiting.Count; i++)
            {
                if (!_waiting[i].IsSettled)
                {
                    _waiting[i].Fail(rejection());
                    rejected.Add(_waiting[i]);
                }
            }

            _waiting.RemoveWhere(static _ => true);
            _settledWaiting = 0;
        }

        Publish(rejected);
    }

    /// <summary>
    /// Returns the oldest request that awaits a response, or null. First removes finished requests from the head of the queue.
    /// </summary>
    private PendingRequest? Head()
    {
        while (_inFlight.Count > 0)
        {
            PendingRequest head = _inFlight[0];
            if (head.PendingResponseCount > 0)
            {
                return head;
            }

            if (!head.IsSettled)
            {
                // This is a partly sent batch whose responses so far have all arrived. No later request can be in flight, because the batch
                // is still at the head of the send queue.
                return null;
            }

            _inFlight.RemoveFirst();
        }

        return null;
    }

    private void Settle(PendingRequest request, Exception failure)
    {
        request.Fail(failure);
        if (!request.IsWaiting)
        {
            return;
        }

        _settledWaiting++;
        if (_settledWaiting > SettledWaitingTolerated && _settledWaiting > _waiting.Count / 2)
        {
            _waiting.RemoveWhere(static waiting => waiting.IsSettled);
            _settledWaiting = 0;
        }
    }

    private void RemoveFirstWaiting()
    {
        _waiting[0].IsWaiting = false;
        _waiting.RemoveFirst();
    }

    private static void Publish(List<PendingRequest> requests)
    {
        foreach (PendingRequest request in requests)
        {
            request.Publish();
        }
    }
}
