using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// The retry queue of one destination, in submission order. Guarded by the lock of <see cref="RetryQueues{TKey}"/>, except for the retry
/// reason.
/// </summary>
internal sealed class RetryQueue<TKey>(TKey key)
{
    private readonly PriorityQueue<RoutedCall, long> _waiting = new();
    private RetryReason? _retryReason;

    public TKey Key => key;

    /// <summary>The retry loop, which ends when the queue is removed.</summary>
    public Task Pump { get; set; } = Task.CompletedTask;

    public int Count => _waiting.Count;

    /// <summary>True if an attempt was rejected since the last <see cref="TakeRetryReason"/>.</summary>
    public bool IsBlocked => Volatile.Read(ref _retryReason) is not null;

    /// <summary>The oldest queued request, or null.</summary>
    public RoutedCall? Head => _waiting.TryPeek(out RoutedCall? head, out _) ? head : null;

    /// <summary>Queues a request in the order of its first submission, so that a retry goes before newer requests.</summary>
    public void Add(RoutedCall call, RetryReason? retryReason)
    {
        if (retryReason is not null)
        {
            Volatile.Write(ref _retryReason, retryReason);
        }

        _waiting.Enqueue(call, call.Ticket);
    }

    public void RemoveHead() => _waiting.Dequeue();

    /// <summary>Returns and clears the latest retry reason.</summary>
    public RetryReason? TakeRetryReason() => Interlocked.Exchange(ref _retryReason, null);
}
