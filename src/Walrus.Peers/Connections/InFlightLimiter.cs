namespace Walrus.Peers;

/// <summary>Limits in-flight operations by count and bytes, and lets shutdown wait for them. Thread-safe.</summary>
public sealed class InFlightLimiter(int countMax, long bytesMax = long.MaxValue)
{
    private readonly Lock _gate = new();
    private readonly QueueAccount _account = new(countMax, bytesMax);
    private readonly TaskCompletionSource _empty = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isClosed;

    /// <summary>The number of operations in flight.</summary>
    public int Count => _account.Items;

    /// <summary>True once <see cref="CloseAsync"/> has been called.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Acquires a slot. Returns false at the limit or after <see cref="CloseAsync"/>.</summary>
    public bool TryEnter(int bytes = 0)
    {
        lock (_gate)
        {
            return !_isClosed && _account.TryTake(bytes);
        }
    }

    /// <summary>Releases a slot. Pass the same byte count as to <see cref="TryEnter"/>.</summary>
    public void Leave(int bytes = 0)
    {
        lock (_gate)
        {
            _account.Release(1, bytes);
            TellIfEmpty();
        }
    }

    /// <summary>Rejects new operations and completes when all slots are released. Idempotent.</summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
            TellIfEmpty();
            return _empty.Task;
        }
    }

    private void TellIfEmpty()
    {
        if (_isClosed && _account.Items == 0)
        {
            _empty.TrySetResult();
        }
    }
}
