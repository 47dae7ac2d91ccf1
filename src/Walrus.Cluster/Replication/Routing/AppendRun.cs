using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// A pipeline (a "run") of non-idempotent appends that this node forwards to one partition leader. After one append is rejected, the leader
/// rejects the rest of the pipeline, and the next pipeline waits for this one to finish. A retry is therefore never overtaken by a later
/// append. The appends of an abandoned pipeline (<see cref="TryPass"/>) are not retried.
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

    /// <summary>The ID of this pipeline of forwarded appends, sent to the leader with each append.</summary>
    public long Number => number;

    /// <summary>Completes when none of the forwarded appends in this pipeline is in flight.</summary>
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

    /// <summary>
    /// Adds a forwarded append to this pipeline, if the pipeline is still open and belongs to the given segment epoch. On success, the
    /// caller must call <see cref="Leave"/>.
    /// </summary>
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
    /// Returns true if later appends need not wait for this pipeline of forwarded appends, because it has finished or was abandoned. A
    /// replaced leader may respond very late, so this method abandons the pipeline <see cref="ClusterTimeouts.RouteProbeMax"/> after it
    /// first sees a leader change, unless a retry is being queued.
    /// </summary>
    public bool TryPass(SegmentEpoch open, TimeProvider time)
    {
        lock (_lock)
        {
            if (open != epoch && _comingBack == 0)
            {
                _overtakenAt ??= time.GetTimestamp();
                _isGivenUp |= time.GetElapsedTime(_overtakenAt.Value) >= ClusterTimeouts.RouteProbeMax;
            }

            return _isOver || _isGivenUp;
        }
    }

    /// <summary>
    /// Closes this pipeline after the leader rejected one of its appends. If this returns true, queue the retry and call
    /// <see cref="LeaveToWait"/>. False means that the pipeline was abandoned, and a retry would be out of order.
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

    /// <summary>Removes a rejected append from this pipeline's in-flight count, once its retry has been queued.</summary>
    public void LeaveToWait()
    {
        lock (_lock)
        {
            _comingBack--;
        }

        Leave();
    }

    /// <summary>Removes a completed append from this pipeline's in-flight count.</summary>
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
