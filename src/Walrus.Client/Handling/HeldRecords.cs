namespace Walrus.Client;

/// <summary>The records that a consumer has received, until the broker has confirmed their outcomes. Thread-safe.</summary>
internal sealed class HeldRecords(int concurrency, int maxPrefetch, IsolationGate isolation)
{
    private const long PrefetchBytesMax = 32 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly PrefetchWindow _window = new(concurrency, maxPrefetch);
    private readonly HashSet<HeldRecord> _locked = [];
    private readonly HashSet<HeldRecord> _lost = [];
    private TaskCompletionSource? _freed;
    private Task _renewal = Task.CompletedTask;
    private int _count;
    private long _bytes;

    /// <summary>True if the records take over half of the capacity, so that polling may soon have to wait for their outcomes.</summary>
    public bool IsCrowded
    {
        get
        {
            lock (_gate)
            {
                return _count * 2 > _window.Size || _bytes * 2 > PrefetchBytesMax;
            }
        }
    }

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

    public void Add(IReadOnlyCollection<HeldRecord> records)
    {
        lock (_gate)
        {
            _locked.UnionWith(records);
            _count += records.Count;
            _bytes += records.Sum(BytesOf);
        }

        isolation.Add(records.Count(static record => !record.IsSuspect));
    }

    /// <summary>Call once for each record.</summary>
    public void Remove(IReadOnlyCollection<HeldRecord> records)
    {
        lock (_gate)
        {
            _locked.ExceptWith(records);
            _lost.ExceptWith(records);
            _count -= records.Count;
            _bytes -= records.Sum(BytesOf);
            _freed?.TrySetResult();
        }

        isolation.Exit(records.Count(static record => !record.IsSuspect));
        foreach (HeldRecord record in records)
        {
            record.Isolation?.Dispose();
        }
    }

    public bool IsLocked(HeldRecord record)
    {
        lock (_gate)
        {
            return _locked.Contains(record) && !record.Cancellation.IsCancellationRequested;
        }
    }

    public void Observe(TimeSpan handlerTime)
    {
        lock (_gate)
        {
            _window.Observe(handlerTime);
        }
    }

    public void StopPrefetch()
    {
        lock (_gate)
        {
            _window.Reset();
        }
    }

    /// <summary>Passes the locked records to <paramref name="renew"/>, which returns those whose locks have ended.</summary>
    public async Task RenewAsync(Func<HeldRecord[], Task<List<HeldRecord>>> renew)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        HeldRecord[] locked;
        lock (_gate)
        {
            locked = [.. _locked];
            _renewal = _renewal.IsCompleted ? done.Task : Task.WhenAll(_renewal, done.Task);
        }

        try
        {
            List<HeldRecord> lost = await renew(locked).ConfigureAwait(false);
            lock (_gate)
            {
                _lost.UnionWith(lost.Where(_locked.Remove));
            }
        }
        finally
        {
            done.SetResult();
        }
    }

    /// <summary>
    /// Returns the records that another consumer may have by now, because their locks have ended or could not be renewed in time. A record
    /// that the broker has delivered to this consumer again is still safe.
    /// </summary>
    public HeldRecord[] FindUnlocked(TimeProvider time, TimeSpan lockDuration)
    {
        lock (_gate)
        {
            HashSet<(int, long)> safe = [.. _locked.Where(one => time.GetElapsedTime(one.LockedAt) < lockDuration).Select(PositionOf)];
            return [.. _locked.Concat(_lost).Where(one => !one.Cancellation.IsCancellationRequested && !safe.Contains(PositionOf(one)))];
        }

        static (int, long) PositionOf(HeldRecord record) => (record.Delivery.Partition, record.Delivery.Offset);
    }

    /// <summary>Completes when no renewal can change the record's lock any more.</summary>
    public Task StopRenewingAsync(HeldRecord record)
    {
        lock (_gate)
        {
            _locked.Remove(record);
            return _renewal;
        }
    }

    private static long BytesOf(HeldRecord record)
    {
        EntryData data = record.Delivery.Data;
        long headers = data.Headers.Sum(static header => header.Key.Length + header.Value.GetValueOrDefault().Length);
        return record.Delivery.Payload.Length + data.Key.GetValueOrDefault().Length + headers;
    }
}
