namespace Walrus.Cluster;

/// <summary>
/// Calls to one place that wait, by their tickets, because an attempt did nothing. Guarded by the lock of its <see cref="RouteGates{TKey}"/>, save for the
/// obstacle.
/// </summary>
internal sealed class RouteGate<TKey>(TKey key)
{
    private readonly PriorityQueue<RoutedCall, long> _waiting = new();
    private RetryReason? _obstacle;

    /// <summary>The place.</summary>
    public TKey Key => key;

    /// <summary>Retries the calls; it ends with the gate.</summary>
    public Task Pump { get; set; } = Task.CompletedTask;

    /// <summary>How many wait.</summary>
    public int Count => _waiting.Count;

    /// <summary>True once an attempt did nothing since <see cref="TakeObstacle"/>.</summary>
    public bool IsBlocked => Volatile.Read(ref _obstacle) is not null;

    /// <summary>The first in order; null when no call waits.</summary>
    public RoutedCall? Head => _waiting.TryPeek(out RoutedCall? head, out _) ? head : null;

    /// <summary>Takes a call in at its place.</summary>
    public void Add(RoutedCall call, RetryReason? obstacle)
    {
        if (obstacle is not null)
        {
            Volatile.Write(ref _obstacle, obstacle);
        }

        _waiting.Enqueue(call, call.Ticket);
    }

    /// <summary>Takes the first out.</summary>
    public void RemoveHead() => _waiting.Dequeue();

    /// <summary>What is in the way, once.</summary>
    public RetryReason? TakeObstacle() => Interlocked.Exchange(ref _obstacle, null);
}
