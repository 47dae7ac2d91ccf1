namespace Walrus.Client;

/// <summary>The records that a consumer has received, until the broker has confirmed their outcomes. Thread-safe.</summary>
internal sealed class HeldRecords(int concurrency, int maxPrefetch)
{
    private const long PrefetchBytesMax = 32 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly PrefetchWindow _window = new(concurrency, maxPrefetch);
    private readonly HashSet<Delivery> _locked = [];
    private TaskCompletionSource? _freed;
    private Task _renewal = Task.CompletedTask;
    private int _count;
    private long _bytes;
    private bool _hasProgress = true;

    /// <summary>Waits until more records may be received, and returns how many. Only one caller may wait.</summary>
    public async ValueTask<int> WaitForCapacityAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task freed;
            lock (_gate)
            {
                int capacity = (_bytes < PrefetchBytesMax ? _window.Size : concurrency) - _count;
                if (capacity > 0)
                {
                    return capacity;
                }

                _freed = new(TaskCreationOptions.RunContinuationsAsynchronously);
                freed = _freed.Task;
            }

            await freed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public void Add(IReadOnlyCollection<Delivery> deliveries)
    {
        lock (_gate)
        {
            _locked.UnionWith(deliveries);
            (_count, _bytes, _hasProgress) = (_count + deliveries.Count, _bytes + deliveries.Sum(BytesOf), true);
        }
    }

    public void Remove(IReadOnlyCollection<Delivery> deliveries)
    {
        lock (_gate)
        {
            _locked.ExceptWith(deliveries);
            (_count, _bytes) = (_count - deliveries.Count, _bytes - deliveries.Sum(BytesOf));
            _freed?.TrySetResult();
        }
    }

    public bool IsLocked(Delivery delivery)
    {
        lock (_gate)
        {
            return _locked.Contains(delivery);
        }
    }

    public void Observe(TimeSpan handlerTime)
    {
        lock (_gate)
        {
            _window.Observe(handlerTime);
            _hasProgress = true;
        }
    }

    /// <summary>Stops the prefetch and returns true if no record has arrived or finished since the last call.</summary>
    public bool DetectStall()
    {
        lock (_gate)
        {
            (bool isStalled, _hasProgress) = (!_hasProgress, false);
            if (isStalled)
            {
                _window.Reset();
            }

            return isStalled;
        }
    }

    /// <summary>Passes the locked records to <paramref name="renew"/>, which returns those whose locks have ended.</summary>
    public async Task RenewAsync(Func<Delivery[], Task<List<Delivery>>> renew)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Delivery[] locked;
        lock (_gate)
        {
            (locked, _renewal) = ([.. _locked], done.Task);
        }

        try
        {
            List<Delivery> lost = await renew(locked).ConfigureAwait(false);
            lock (_gate)
            {
                _locked.ExceptWith(lost);
            }
        }
        finally
        {
            done.SetResult();
        }
    }

    /// <summary>Completes when no renewal can change the record's lock any more.</summary>
    public Task StopRenewingAsync(Delivery delivery)
    {
        lock (_gate)
        {
            _locked.Remove(delivery);
            return _renewal;
        }
    }

    private static long BytesOf(Delivery delivery) => delivery.Payload.Length + delivery.Data.Key.GetValueOrDefault().Length
        + delivery.Data.Headers.Sum(static header => header.Key.Length + header.Value.GetValueOrDefault().Length);
}
