namespace Walrus.Cluster;

/// <summary>
/// A pipeline of non-idempotent appends from this node to one partition leader. After one append is rejected, the leader rejects the rest
/// of the run, and the next run waits for this one to finish. A retry is therefore never overtaken by a later append. An abandoned run
/// (<see cref="TryPass"/>) is not retried.
/// </summary>
internal sealed class AppendRun(AppendRuns runs, PartitionId partition, SegmentEpoch epoch, long number)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _over;
    private long? _overtakenAt;
    private int _inFlight;
    private int _comingBack;
    private bool _isBroken;
    private bool _isGivenUp;
    private bool _isOver;

    /// <summary>The run's ID, sent with each append.</summary>
    public long Number => number;

    /// <summary>Completes when no append of this run is in flight.</summary>
    public Task Over
    {
        get
        {
            lock (_lock)
            {
                return _isOver
                    ? Task.CompletedTask
                    : (_over ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }
        }
    }

    /// <summary>Adds an append if the run is still open in this epoch. On success, the caller must call <see cref="Leave"/>.</summary>
    public bool TryJoin(SegmentEpoch open)
    {
        lock (_lock)
        {
            if (_isOver || _isGivenUp || _isBroken || open != epoch)
            {
                return false;
            }

            _inFlight++;
            return true;
        }
    }

    /// <summary>
    /// True if later appends need not wait for this run. After a leader change, the run is abandoned once
    /// <see cref="Limits.RouteProbeMax"/> has passed and no retry is being queued, because the old leader may respond very late.
    /// </summary>
    public bool TryPass(SegmentEpoch open, TimeProvider time)
    {
        lock (_lock)
        {
            if (open != epoch && _comingBack == 0)
            {
                _overtakenAt ??= time.GetTimestamp();
                _isGivenUp |= time.GetElapsedTime(_overtakenAt.Value) >= Limits.RouteProbeMax;
            }

            return _isOver || _isGivenUp;
        }
    }

    /// <summary>
    /// Closes the run after a rejection. If this returns true, queue the retry and call <see cref="LeaveToWait"/>. False means that the run
    /// was abandoned, and a retry would be out of order.
    /// </summary>
    public bool TryBreak()
    {
        lock (_lock)
        {
            _isBroken = true;
            _comingBack += _isGivenUp ? 0 : 1;
            return !_isGivenUp;
        }
    }

    /// <summary>Leaves the run after the append's retry has been queued.</summary>
    public void LeaveToWait()
    {
        lock (_lock)
        {
            _comingBack--;
        }

        Leave();
    }

    /// <summary>Leaves the run after an append completed.</summary>
    public void Leave()
    {
        TaskCompletionSource? over;
        lock (_lock)
        {
            if (--_inFlight > 0)
            {
                return;
            }

            _isOver = true;
            over = _over;
        }

        runs.Remove(partition, this);
        over?.TrySetResult();
    }
}
