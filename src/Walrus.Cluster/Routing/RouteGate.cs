namespace Walrus.Cluster;

/// <summary>
/// Calls to one place that wait, by their tickets, because an attempt did nothing. Guarded by the lock of its <see cref="RouteGates{TKey}"/>, save for the
/// obstacle.
/// </summary>
internal sealed class RouteGate<TKey>(TKey key)
{
    private readonly LinkedList<RoutedCall> _waiting = [];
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
    public RoutedCall? Head => _waiting.First?.Value;

    /// <summary>Takes a call in at its place.</summary>
    public void Add(RoutedCall call, RetryReason? obstacle)
    {
        if (obstacle is not null)
        {
            Volatile.Write(ref _obstacle, obstacle);
        }

        LinkedListNode<RoutedCall>? after = _waiting.Last;
        while (after is not null && after.Value.Ticket > call.Ticket)
        {
            after = after.Previous;
        }

        if (after is null)
        {
            _waiting.AddFirst(call);
        }
        else
        {
            _waiting.AddAfter(after, call);
        }
    }

    /// <summary>Takes the first out.</summary>
    public void RemoveHead() => _waiting.RemoveFirst();

    /// <summary>What is in the way, once.</summary>
    public RetryReason? TakeObstacle() => Interlocked.Exchange(ref _obstacle, null);
}
