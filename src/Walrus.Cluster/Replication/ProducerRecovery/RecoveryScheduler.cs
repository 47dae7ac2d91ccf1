using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Limits how many producer state recoveries run at once. A failover starts one for each partition, and thousands of concurrent ones would
/// time out. Recoveries that an append waits for go first. Thread-safe.
/// </summary>
internal sealed class RecoveryScheduler(int runningMax)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<SegmentId, Waiter> _waiting = [];
    private readonly Queue<Waiter> _urgent = new();
    private readonly Queue<Waiter> _others = new();
    private int _running;

    /// <summary>Waits for a free slot, which the caller must release with <see cref="Exit"/>. A segment may wait only once.</summary>
    public Task EnterAsync(SegmentId segment, bool isUrgent)
    {
        lock (_gate)
        {
            if (_running < runningMax)
            {
                _running++;
                return Task.CompletedTask;
            }

            Waiter waiter = new(segment) { IsUrgent = isUrgent };
            _waiting.Add(segment, waiter);
            (isUrgent ? _urgent : _others).Enqueue(waiter);
            return waiter.Task;
        }
    }

    /// <summary>Moves a waiting segment ahead of those that no append waits for.</summary>
    public void Promote(SegmentId segment)
    {
        lock (_gate)
        {
            if (_waiting.TryGetValue(segment, out Waiter? waiter) && !waiter.IsUrgent)
            {
                waiter.IsUrgent = true;
                _urgent.Enqueue(waiter);
            }
        }
    }

    /// <summary>Passes the caller's slot to the next waiting segment.</summary>
    public void Exit()
    {
        lock (_gate)
        {
            while (_urgent.TryDequeue(out Waiter? next) || _others.TryDequeue(out next))
            {
                // Promote leaves a waiter in both queues, so skip one that has already been given a slot.
                if (next.TrySetResult())
                {
                    _ = _waiting.Remove(next.Segment);
                    return;
                }
            }

            _running--;
        }
    }

    private sealed class Waiter(SegmentId segment) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public SegmentId Segment => segment;

        public bool IsUrgent { get; set; }
    }
}
