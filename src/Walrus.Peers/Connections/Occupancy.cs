namespace Walrus.Peers;

/// <summary>Bounds what is under way, by number and bytes as <see cref="QueueAccount"/> does, and waits for the last of it at a stop. Thread-safe.</summary>
public sealed class Occupancy(int countMax, long bytesMax = long.MaxValue)
{
    private readonly Lock _gate = new();
    private readonly QueueAccount _account = new(countMax, bytesMax);
    private readonly TaskCompletionSource _empty = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isClosed;

    /// <summary>How many places are taken.</summary>
    public int Count => _account.Items;

    /// <summary>True from <see cref="CloseAsync"/> on.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Takes a place; false when there is none, or after <see cref="CloseAsync"/>.</summary>
    public bool TryEnter(int bytes = 0)
    {
        lock (_gate)
        {
            return !_isClosed && _account.TryTake(bytes);
        }
    }

    /// <summary>Gives a place back, with the bytes that it was taken for.</summary>
    public void Leave(int bytes = 0)
    {
        lock (_gate)
        {
            _account.Release(1, bytes);
            TellIfEmpty();
        }
    }

    /// <summary>Gives out no more places; completes when all were given back. May be called again.</summary>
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
