namespace Walrus;

/// <summary>
/// A semaphore that counts bytes and serves waiters in order. It only does the accounting; callers allocate the memory. Thread-safe.
/// </summary>
internal sealed class ByteBudget(long capacity)
{
    /// <summary>
    /// When a caller accepts a range of sizes, it gets at most the free bytes divided by this number. Reservations therefore shrink as the
    /// budget fills.
    /// </summary>
    private const int FreeShare = 4;

    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiters = [];
    private long _used;

    public long Used => Volatile.Read(ref _used);

    public bool HasWaiters => _waiters.Count > 0;

    public ValueTask<MemoryLease> AcquireAsync(long bytes, CancellationToken cancellationToken) =>
        AcquireAsync(bytes, bytes, cancellationToken);

    /// <summary>
    /// Waits until it can reserve between <paramref name="min"/> and <paramref name="max"/> bytes. A request that exceeds the whole budget
    /// is granted when nothing else is reserved.
    /// </summary>
    public ValueTask<MemoryLease> AcquireAsync(long min, long max, CancellationToken cancellationToken)
    {
        LinkedListNode<Waiter> node;
        lock (_gate)
        {
            if (_waiters.Count == 0 && TryGrant(min, max) is { } lease)
            {
                return new ValueTask<MemoryLease>(lease);
            }

            node = _waiters.AddLast(new Waiter(min, max, new(TaskCreationOptions.RunContinuationsAsynchronously)));
        }

        return WaitAsync(node, cancellationToken);
    }

    /// <summary>Accounts for memory that is already allocated. It may exceed the capacity; later requests then wait longer.</summary>
    public MemoryLease Charge(long bytes)
    {
        Add(bytes);
        return new MemoryLease(this, bytes);
    }

    /// <summary>Adds to a lease of <paramref name="held"/> bytes, unless that would overtake a waiter or exceed the capacity.</summary>
    internal bool TryAdd(long bytes, long held)
    {
        lock (_gate)
        {
            if (_waiters.Count > 0 || (_used > held && _used + bytes > capacity))
            {
                return false;
            }

            _used += bytes;
            return true;
        }
    }

    internal void Add(long bytes)
    {
        lock (_gate)
        {
            _used += bytes;
            while (_waiters.First?.Value is { } next && TryGrant(next.Min, next.Max) is { } lease)
            {
                _waiters.RemoveFirst();
                next.Granted.SetResult(lease);
            }
        }
    }

    private MemoryLease? TryGrant(long min, long max)
    {
        if (_used > 0 && _used + min > capacity)
        {
            return null;
        }

        long bytes = Math.Max(min, Math.Min(max, (capacity - _used) / FreeShare));
        _used += bytes;
        return new MemoryLease(this, bytes);
    }

    private async ValueTask<MemoryLease> WaitAsync(LinkedListNode<Waiter> node, CancellationToken cancellationToken)
    {
        await using CancellationTokenRegistration registration =
            cancellationToken.UnsafeRegister(_ => Cancel(node, cancellationToken), null);
        return await node.Value.Granted.Task;
    }

    private void Cancel(LinkedListNode<Waiter> node, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (node.List is not null)
            {
                _waiters.Remove(node);
                node.Value.Granted.SetCanceled(cancellationToken);
            }
        }

        Add(0); // Re-examine the queue: a smaller request behind the cancelled one may fit now.
    }

    private sealed record Waiter(long Min, long Max, TaskCompletionSource<MemoryLease> Granted);
}

/// <summary>Bytes taken from a <see cref="ByteBudget"/>. Disposing returns them, and may be repeated from any thread.</summary>
internal sealed class MemoryLease(ByteBudget budget, long bytes) : IDisposable
{
    private long _bytes = bytes;

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>True while this lease holds bytes that another request waits for.</summary>
    public bool IsContended => Bytes > 0 && budget.HasWaiters;

    /// <summary>Changes the reservation from the estimated size to the actual size. Never waits.</summary>
    public void Resize(long actual) => budget.Add(actual - Interlocked.Exchange(ref _bytes, actual));

    /// <summary>Raises the reservation to <paramref name="wanted"/> bytes if they are free now. For the lease's owner only.</summary>
    public bool TryGrow(long wanted)
    {
        long held = Bytes;
        if (wanted <= held)
        {
            return true;
        }

        if (!budget.TryAdd(wanted - held, held))
        {
            return false;
        }

        Interlocked.Add(ref _bytes, wanted - held);
        return true;
    }

    /// <summary>
    /// Releases the reservation, and then waits for one of this size. Two leases therefore never wait for each other's bytes. For the
    /// lease's owner only.
    /// </summary>
    public async ValueTask ReacquireAsync(long wanted, CancellationToken cancellationToken)
    {
        Dispose();
        MemoryLease granted = await budget.AcquireAsync(wanted, cancellationToken);
        Interlocked.Add(ref _bytes, granted.Bytes);
    }

    public void Dispose() => Resize(0);
}
