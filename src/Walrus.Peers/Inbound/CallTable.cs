namespace Walrus.Peers;

/// <summary>Tracks one connection's in-flight inbound requests, for limits, cancellation and draining.</summary>
internal sealed class CallTable
{
    /// <summary>Maximum inbound request bytes in flight per peer connection. A single larger request is allowed.</summary>
    public const int RequestBytesHandledMax = 64 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, RunningCall> _calls = [];
    private readonly InFlightLimiter _places = new(PeerOptions.PeerRequestsInFlightMax, RequestBytesHandledMax);

    /// <summary>
    /// Tries to reserve capacity for a request. Returns null on success, or else the error code with which to reject the request.
    /// <see cref="Remove"/> releases the capacity.
    /// </summary>
    public PeerErrorCode? Rejects(int bytes) =>
        _places.TryEnter(bytes) ? null : _places.IsClosed ? PeerErrorCode.Stopping : PeerErrorCode.Busy;

    public void Add(RunningCall call)
    {
        lock (_gate)
        {
            _calls.Add(call.Header.Correlation, call);
        }
    }

    /// <summary>Releases a finished request's buffer and capacity.</summary>
    public void Remove(RunningCall call)
    {
        lock (_gate)
        {
            _calls.Remove(call.Header.Correlation);
            call.Dispose(); // Under the lock, so that Cancel cannot run on a call that is being disposed.
        }

        _places.Leave(call.Payload.Length);
    }

    /// <summary>Cancels a request, unless it has already finished.</summary>
    public void Cancel(ulong correlation)
    {
        lock (_gate)
        {
            _calls.GetValueOrDefault(correlation)?.Cancel();
        }
    }

    /// <summary>Rejects new requests and waits for all admitted requests.</summary>
    public Task CloseAsync() => _places.CloseAsync();
}

/// <summary>An in-flight inbound request. Owns its payload buffer.</summary>
internal sealed class RunningCall(FrameHeader header, PooledPayload payload, CancellationToken connectionClosed) : IDisposable
{
    private readonly CancellationTokenSource _cancelled = CancellationTokenSource.CreateLinkedTokenSource(connectionClosed);

    public FrameHeader Header => header;

    public PooledPayload Payload => payload;

    /// <summary>Cancelled when the client cancels or the connection closes.</summary>
    public CancellationToken Cancelled => _cancelled.Token;

    /// <summary>Cancels the handler's token. The token's callbacks run asynchronously.</summary>
    public void Cancel() => _ = _cancelled.CancelAsync();

    public void Dispose()
    {
        payload.Return();
        _cancelled.Dispose();
    }
}
