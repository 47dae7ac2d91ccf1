namespace Walrus.Cluster;

/// <summary>
/// The waiting calls by destination, and the memory that they take. A destination has a gate from its first waiting call until its queue is found empty. Thread-safe; does
/// not decide when calls are tried, and calls none of them.
/// </summary>
internal sealed class WaitingCalls<TKey>
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, RouteGate<TKey>> _gates = [];
    private long _bytes;
    private int _gateCount;
    private string? _closedBecause;

    /// <summary>See <see cref="RouteGates{TKey}.IsClosed"/>.</summary>
    public bool IsClosed(TKey key)
    {
        if (Volatile.Read(ref _gateCount) == 0)
        {
            return false;
        }

        lock (_lock)
        {
            return _gates.ContainsKey(key);
        }
    }

    /// <summary>See <see cref="RouteGates{TKey}.IsBehind"/>.</summary>
    public bool IsBehind(TKey key, RoutedCall call)
    {
        if (Volatile.Read(ref _gateCount) == 0)
        {
            return false;
        }

        lock (_lock)
        {
            return _gates.TryGetValue(key, out RouteGate<TKey>? gate) && (!call.HasWaited || gate.Head?.Ticket < call.Ticket);
        }
    }

    /// <summary>Gives a call its place in the queue. False when it need not wait: the queue is empty, and nothing is in the way.</summary>
    /// <param name="key">Where.</param>
    /// <param name="call">The call.</param>
    /// <param name="obstacle">Why an attempt did nothing; null when it was not tried.</param>
    /// <param name="opened">The gate, when this is the first that waits there.</param>
    /// <param name="refusal">Why it cannot wait; null when it does.</param>
    public bool TryAdd(TKey key, RoutedCall call, RetryReason? obstacle, out RouteGate<TKey>? opened, out string? refusal)
    {
        opened = null;
        refusal = null;
        lock (_lock)
        {
            if (!_gates.TryGetValue(key, out RouteGate<TKey>? gate) && obstacle is null)
            {
                return false;
            }

            refusal = _closedBecause
                ?? (gate?.Count >= Limits.RouteWaitersMax || _bytes + call.Bytes > Limits.RouteWaitingBytesMax ? "too many calls are already waiting" : null);
            if (refusal is null)
            {
                gate ??= opened = Open(key);
                gate.Add(call, obstacle);
                call.HasWaited = true;
                _bytes += call.Bytes;
            }

            return true;
        }
    }

    /// <summary>Takes out the first that waits at a gate. When there is none, the gate is gone.</summary>
    public RoutedCall? TakeHead(RouteGate<TKey> gate)
    {
        lock (_lock)
        {
            if (gate.Head is not { } head)
            {
                Remove(gate);
                return null;
            }

            gate.RemoveHead();
            _bytes -= head.Bytes;
            return head;
        }
    }

    /// <summary>See <see cref="RouteGate{TKey}.TakeObstacle"/>.</summary>
    public RetryReason? TakeObstacle(RouteGate<TKey> gate)
    {
        lock (_lock)
        {
            return gate.TakeObstacle();
        }
    }

    /// <summary>See <see cref="RouteGate{TKey}.IsBlocked"/>.</summary>
    public bool IsBlocked(RouteGate<TKey> gate)
    {
        lock (_lock)
        {
            return gate.IsBlocked;
        }
    }

    /// <summary>See <see cref="RouteGate{TKey}.IsGone"/>.</summary>
    public bool IsGone(RouteGate<TKey> gate)
    {
        lock (_lock)
        {
            return gate.IsGone;
        }
    }

    /// <summary>From here on no call may wait, because of <paramref name="reason"/>. False when that was so before.</summary>
    public bool TryClose(string reason)
    {
        lock (_lock)
        {
            bool isFirst = _closedBecause is null;
            _closedBecause ??= reason;
            return isFirst;
        }
    }

    private RouteGate<TKey> Open(TKey key)
    {
        RouteGate<TKey> gate = new(key);
        _gates.Add(key, gate);
        Volatile.Write(ref _gateCount, _gates.Count);
        return gate;
    }

    private void Remove(RouteGate<TKey> gate)
    {
        if (!gate.IsGone)
        {
            gate.IsGone = true;
            _gates.Remove(gate.Key);
            Volatile.Write(ref _gateCount, _gates.Count);
        }
    }
}
