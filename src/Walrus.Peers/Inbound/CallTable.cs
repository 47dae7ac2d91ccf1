namespace Walrus.Peers;

/// <summary>The requests of one connection that are not answered: their bounds, their cancellation, and the wait for the last of them.</summary>
internal sealed class CallTable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, RunningCall> _calls = [];
    private readonly Occupancy _places = new(Limits.PeerRequestsInFlightMax, Limits.PeerRequestBytesHandledMax);

    /// <summary>Takes room for one more call; otherwise says why not. Room that was taken is given back by <see cref="Remove"/>.</summary>
    public RefusalCode? Refuses(int bytes) => _places.TryEnter(bytes) ? null : _places.IsClosed ? RefusalCode.Stopping : RefusalCode.Busy;

    /// <summary>The call runs from here on.</summary>
    public void Add(RunningCall call)
    {
        lock (_gate)
        {
            _calls.Add(call.Header.Correlation, call);
        }
    }

    /// <summary>The call has ended; gives everything back that it held.</summary>
    public void Remove(RunningCall call)
    {
        lock (_gate)
        {
            _calls.Remove(call.Header.Correlation);
            call.Dispose(); // Within the lock, so that it is not cancelled while it is disposed.
        }

        _places.Leave(call.Payload.Length);
    }

    /// <summary>The caller has stopped waiting for that call; one that has ended is left alone.</summary>
    public void Cancel(ulong correlation)
    {
        lock (_gate)
        {
            _calls.GetValueOrDefault(correlation)?.Cancel();
        }
    }

    /// <summary>No new calls. Completes when no call runs, and none has room that is about to.</summary>
    public Task CloseAsync() => _places.CloseAsync();
}

/// <summary>A request that was taken and is not answered. It owns its payload.</summary>
internal sealed class RunningCall(FrameHeader header, PooledPayload payload, CancellationToken connectionClosed) : IDisposable
{
    private readonly CancellationTokenSource _cancelled = CancellationTokenSource.CreateLinkedTokenSource(connectionClosed);

    public FrameHeader Header => header;

    public PooledPayload Payload => payload;

    /// <summary>Cancelled when the caller stops waiting for the answer.</summary>
    public CancellationToken Cancelled => _cancelled.Token;

    /// <summary>The caller has stopped waiting. The handler's own callbacks run elsewhere.</summary>
    public void Cancel() => _ = _cancelled.CancelAsync();

    /// <summary>It has ended: gives everything back.</summary>
    public void Dispose()
    {
        payload.Return();
        _cancelled.Dispose();
    }
}
