namespace Walrus.Cluster;

/// <summary>
/// Entries of this node for one partition that go to one leader without waiting for one another. Once one of them was not taken the run is broken: its leader
/// takes no later one either, and the next run begins when all of this one have come to an end, or when it is given up (<see cref="TryPass"/>): then nothing is
/// sent again that comes back later. So an entry that is sent again is overtaken by none that was handed in after it.
/// </summary>
internal sealed class AppendRun(AppendRuns runs, PartitionId partition, SegmentEpoch epoch, long number)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _over;
    private long? _overtakenAt;
    private int _underWay;
    private int _comingBack;
    private bool _isBroken;
    private bool _isGivenUp;
    private bool _isOver;

    /// <summary>Names the run towards the leader.</summary>
    public long Number => number;

    /// <summary>Completes when the outcome of all its entries is known.</summary>
    public Task Over
    {
        get
        {
            lock (_lock)
            {
                return _isOver ? Task.CompletedTask : (_over ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }
        }
    }

    /// <summary>Whether one more entry may go with this run; then <see cref="Leave"/> must follow.</summary>
    public bool TryJoin(SegmentEpoch open)
    {
        lock (_lock)
        {
            if (_isOver || _isGivenUp || _isBroken || open != epoch)
            {
                return false;
            }

            _underWay++;
            return true;
        }
    }

    /// <summary>
    /// Whether entries that could not join need not wait for this run any more. It is over; or they are for a later leader, have waited for
    /// <see cref="Limits.RouteProbeMax"/>, and nothing of it is just coming back: then it is given up, because its segment's leader may be cut off from all
    /// nodes but this one, and answer too late.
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
    /// An entry was not taken; <see cref="LeaveToWait"/> follows when it has its place among those that wait. False when it cannot be sent again, because later
    /// ones have gone to another leader since.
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

    /// <summary>An entry waits in its place to be sent again.</summary>
    public void LeaveToWait()
    {
        lock (_lock)
        {
            _comingBack--;
        }

        Leave();
    }

    /// <summary>An entry has come to an end.</summary>
    public void Leave()
    {
        TaskCompletionSource? over;
        lock (_lock)
        {
            if (--_underWay > 0)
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
