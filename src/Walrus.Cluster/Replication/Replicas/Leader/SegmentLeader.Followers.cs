using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <content>Replication to followers.</content>
internal sealed partial class SegmentLeader
{
    /// <summary>Target size of a replication message. A larger batch is sent alone.</summary>
    public const int ReplicationMessageBytes = 256 * 1024;

    /// <summary>Maximum appends awaiting replication per segment. Further appends are rejected.</summary>
    public const int ReplicationWaitersMax = 16_384;

    private readonly CommitTimeoutTracker _commitTimeout;
    private volatile bool _isStuck;
    private volatile bool _isLate;
    private bool _isTickScheduled;

    /// <summary>True if commits have stalled because too few followers store records.</summary>
    public bool IsStuck
    {
        get
        {
            lock (_gate)
            {
                return _isStuck || _commitTimeout.IsStandstill;
            }
        }
    }

    /// <summary>Processes a follower's response.</summary>
    public void Answered(NodeId from, Incarnation incarnation, in FollowerResponse response)
    {
        if (_step is null)
        {
            return;
        }

        FollowerResponseOutcome outcome;
        AppendWaiter? done;
        bool hasMoved;
        bool pauses;
        int wanted;
        lock (_gate)
        {
            int index = _step.Find(from);
            if (index < 0 || _isOver)
            {
                return;
            }

            outcome = _step.Answered(index, incarnation, response, _context.Now, out hasMoved);
            _isStuck = _step.IsStuck;
            ScheduleTick();
            done = TakeCommitted();
            wanted = Wanted();
            pauses = _step.Followers[index].State == FollowerState.Paused;
        }

        Finish(done, hasMoved, wanted);
        if (pauses)
        {
            _context.Ticks.Trigger();
        }

        if (_fence.IsClosed)
        {
            _copy.RaiseMoved(); // Wake a rollover that is waiting for the followers to catch up.
        }

        if (outcome == FollowerResponseOutcome.Contradiction)
        {
            _context.Log.Contradicted(Segment, from);
        }
        else if (outcome == FollowerResponseOutcome.Rejected)
        {
            _context.Log.Refused(Segment, from, response.Promised);
        }
    }

    /// <summary>Resumes replication after a follower connects.</summary>
    public void LinkUp(NodeId node)
    {
        if (Log is not null && _step?.Find(node) is >= 0 and int index)
        {
            LookForLink(_lanes[index], isNew: false);
        }
    }

    /// <summary>Suspends replication after a follower disconnects.</summary>
    public void LinkLost(NodeId node)
    {
        lock (_gate)
        {
            if (_step?.Find(node) is >= 0 and int index)
            {
                _step.LinkLost(index);
                _context.Active.AddDisconnected(node);
            }
        }
    }

    /// <summary>
    /// Handles replication timeouts. Returns true if a follower's backoff or response timeout is still running, so that the caller should
    /// call again soon. Appends that time out get an unknown outcome but stay in the log; until those records commit, new appends that need
    /// a majority's acknowledgement are rejected.
    /// </summary>
    public bool Tick()
    {
        int wanted = 0;
        bool isSoon;
        AppendWaiter? unknown = null;
        lock (_gate)
        {
            if (!_isOver && _step!.Tick(_context.Now))
            {
                wanted = Wanted();
            }

            _isLate = _commitTimeout.IsOver(_step!.Committed, _step.Written, _context.Now);
            unknown = _isLate ? TakeWaiting() : null;
            isSoon = !_isOver && _step.WaitsForTime;
            _isTickScheduled = false;
            if (isSoon || _step.Committed < _step.Written)
            {
                ScheduleTick();
            }
        }

        CompleteAll(unknown, AppendStatus.Unknown);
        Finish(null, hasMoved: false, wanted);
        return isSoon;
    }

    /// <summary>Resumes replication to the followers that are connected although this leader considers them disconnected.</summary>
    public void ResumeFollowers()
    {
        foreach (FollowerLane lane in _lanes)
        {
            if (Log is not null && _step!.Followers[lane.Index].State == FollowerState.Away)
            {
                LookForLink(lane, isNew: false);
            }
        }
    }

    /// <summary>Returns each follower's lag in records.</summary>
    public IEnumerable<(NodeId Node, long Entries)> Lags() =>
        _step?.Followers.Select(follower => (follower.Node, Math.Max(0, _step.Written - follower.Durable))) ?? [];

    /// <summary>Returns the followers that have every committed record.</summary>
    public NodeId[] FindUpToDate()
    {
        lock (_gate)
        {
            return [.. _step?.Followers.Where(follower => follower.Durable >= _step.Committed).Select(follower => follower.Node) ?? []];
        }
    }

    /// <summary>Adds the followers that lag, or that <paramref name="cannotFollow"/> identifies, to <paramref name="found"/>.</summary>
    public void FindLagging(Func<NodeId, bool> cannotFollow, List<LaggingReplica> found)
    {
        lock (_gate)
        {
            if (_step is null || _isOver)
            {
                return;
            }

            foreach (FollowerProgress follower in _step.Followers)
            {
                if (cannotFollow(follower.Node) || follower.IsLagging(_step.Committed, _context.Now))
                {
                    found.Add(new LaggingReplica(Segment, follower.Node));
                }
            }
        }
    }

    /// <summary>Builds the next message for a follower, or returns null. The caller disposes the batches.</summary>
    public (AppendMessage Message, BatchReadResult? Batches)? TakeMessage(int follower)
    {
        SendPlan plan;
        lock (_gate)
        {
            if (_isOver || _step!.Plan(follower) is not { } planned)
            {
                return null;
            }

            plan = planned;
        }

        BatchReadResult? read = plan.IsEmpty ? null : Read(follower, plan.From);
        if (!plan.IsEmpty && read is null)
        {
            return null;
        }

        Offset next = read?.Next ?? plan.From;
        int bytes = read?.Batches.Length ?? 0;
        lock (_gate)
        {
            if (!_isOver && _step.TrySend(follower, plan, next, bytes, _context.Now))
            {
                ScheduleTick();
                return (new AppendMessage(Segment, Lease.Epoch, plan.Attempt, plan.From, next, plan.Committed, bytes), read);
            }
        }

        read?.Dispose();
        return null;
    }

    public void CountSent(int bytes) => _context.Meter.Sent(bytes);

    /// <summary>True if the leader has a message for this follower that must be sent without delay.</summary>
    public bool Wants(int follower)
    {
        lock (_gate)
        {
            return (Wanted() & (1 << follower)) != 0;
        }
    }

    /// <summary>
    /// Counts one more append as waiting for a majority of replicas. Returns false if replication is stalled or too many appends are
    /// already waiting.
    /// </summary>
    private bool TryPend()
    {
        if (_isStuck || _isLate)
        {
            return false;
        }

        if (Interlocked.Increment(ref _pending) <= ReplicationWaitersMax)
        {
            return true;
        }

        _ = Interlocked.Decrement(ref _pending);
        return false;
    }

    /// <summary>
    /// Removes all appends that are waiting for a majority of replicas, and returns them as a linked list. The caller must hold the lock.
    /// </summary>
    private AppendWaiter? TakeWaiting()
    {
        AppendWaiter? all = null;
        while (_waiting.TryDequeue(out AppendWaiter? waiter, out _))
        {
            waiter.NextDone = all;
            all = waiter;
        }

        return all;
    }

    private BatchReadResult? Read(int follower, Offset from)
    {
        string reason;
        BatchReadResult? read = null;
        try
        {
            read = _storage!.ReadStoredBatches(Offset.Max(from, _storage.Start), ReplicationMessageBytes, Visibility.Written);
            if (read.Outcome == ReadOutcome.Entries)
            {
                return read;
            }

            reason = $"the leader's local replica returned no entries ({read.Outcome})";
        }
        catch (StorageException fault)
        {
            reason = fault.Message;
            _context.OnUnreadable(Segment, fault);
        }

        read?.Dispose();
        lock (_gate)
        {
            _step!.Pause(follower, _context.Now);
            ScheduleTick();
        }

        _context.Ticks.Trigger();
        _context.Log.NotReadable(Segment, _lanes[follower].Node, from, reason);
        return null;
    }

    private void LookForLink(FollowerLane lane, bool isNew)
    {
        if (!_context.Senders.IsConnected(lane.Node))
        {
            _context.Active.AddDisconnected(lane.Node);
            return;
        }

        lock (_gate)
        {
            _step!.LinkUp(lane.Index, isNew);
        }

        if (Wants(lane.Index))
        {
            _context.Senders.Call(lane.Node, lane);
        }
    }

    /// <summary>Requests a call of <see cref="Tick"/>, after a change that may have started a timeout. Requires the lock.</summary>
    private void ScheduleTick()
    {
        if (!_isTickScheduled && !_isOver)
        {
            _isTickScheduled = true;
            _context.Active.Add(this);
        }
    }

    private bool IsEven(Offset end)
    {
        lock (_gate)
        {
            return _step is null || _step.Followers.All(follower => follower.State != FollowerState.Streaming || follower.Durable >= end);
        }
    }

    /// <summary>
    /// Returns a bit mask of the followers that need a message now. A high watermark update that no reader waits for is deferred instead.
    /// The caller must hold the lock.
    /// </summary>
    private int Wanted()
    {
        int wanted = 0;
        for (int index = 0; index < _lanes.Length && !_isOver; index++)
        {
            if (_step!.Plan(index) is not { } plan)
            {
                continue;
            }

            FollowerLane lane = _lanes[index];
            if (!plan.IsEmpty || _step.Followers[index].State == FollowerState.Probing || !_context.MayDeferWatermark(lane.Node, Segment))
            {
                wanted |= 1 << index;
            }
            else if (_context.Senders.TryDefer(lane.Node, lane))
            {
                _context.Ticks.Trigger();
            }
        }

        return wanted;
    }

    /// <summary>Replicates records as soon as they are written, so that leader and followers flush in parallel.</summary>
    private async Task WatchAsync(PartitionLog log, CancellationToken stop)
    {
        try
        {
            while (!_fence.IsEnded)
            {
                Offset seen;
                lock (_gate)
                {
                    seen = _step!.Written;
                }

                await log.WaitForAsync(seen, Visibility.Written, stop);
                Grown(Lease.Base, null);
            }
        }
        catch (Exception end) when (end is OperationCanceledException or StorageException)
        {
            // Either the node is stopping, or storage failed. A storage failure is reported through the failed appends.
        }
        catch (Exception defect)
        {
            _context.Log.LoopDied(defect);
        }
    }
}
