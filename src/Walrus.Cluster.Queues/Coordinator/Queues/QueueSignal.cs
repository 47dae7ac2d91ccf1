namespace Walrus.Cluster.Queues;

/// <summary>
/// Wakes the loop that serves a queue's consume requests, when a request arrives or the queue's state changes. The loop waits either on
/// the watch of its partitions or on an event, so a wake-up goes to both.
/// </summary>
internal sealed class QueueSignal(QueueContext queue, IdlePartitions idle)
{
    private readonly AsyncResetEvent _woken = new();

    /// <summary>True if woken since <see cref="Reset"/>. A search resets the watch, so only this remembers a wake-up during one.</summary>
    public bool IsSet => _woken.WhenSet.IsCompleted;

    public void Wake()
    {
        _woken.Set();
        idle.Watch?.Wake();
    }

    public void Reset() => _woken.Reset();

    /// <summary>Waits for a wake-up or the timeout, and for new records if there is a <paramref name="watch"/>.</summary>
    public ValueTask WaitAsync(IPartitionWatch? watch, TimeSpan timeout)
    {
        if (watch is null)
        {
            return _woken.WaitAsync(timeout, queue.Node.Time, queue.Owner.Over);
        }

        return watch.WaitAsync(timeout, queue.Owner.Over);
    }
}
