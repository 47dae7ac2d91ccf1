using System.Diagnostics;

namespace Walrus.Storage.Journal;

/// <content>Writing, flushing and completing one commit group.</content>
internal sealed partial class Committer
{
    private GroupState _groupState;
    private long _groupStartedAt;

    private enum GroupState
    {
        Failed,
        NeedsNoFlush,
        AwaitsFlush,
        Flushed,
    }

    private void RunGroup()
    {
        if (_isGroupRunning)
        {
            EndGroup(); // A borrowed thread has written this group, but not flushed it.
        }

        BeginGroup();
        EndGroup();
    }

    /// <summary>Writes the queued work and makes it visible. <see cref="EndGroup"/> must follow before any other write.</summary>
    private void BeginGroup()
    {
        CloseBatch();
        _isGroupRunning = true;
        _groupStartedAt = Stopwatch.GetTimestamp();
        TakeQueued();
        try
        {
            _groupState = PublishGroup(needsFlush: WriteGroup());
        }
        catch (Exception fault)
        {
            _groupState = GroupState.Failed;
            _ = Fail(fault);
        }
    }

    /// <summary>Flushes the group if it needs that, and completes its work.</summary>
    private void EndGroup()
    {
        try
        {
            if (_groupState == GroupState.AwaitsFlush)
            {
                _flusher.FlushGroup();
            }

            if (_groupState != GroupState.Failed)
            {
                CompleteGroup(needsFlush: _groupState != GroupState.NeedsNoFlush);
            }
        }
        catch (Exception fault)
        {
            _ = Fail(fault);
        }

        _group.Clear();
        _isFlushTaken &= _pending.Count > 0;
        _lastTime = Stopwatch.GetElapsedTime(_groupStartedAt);
        _isGroupRunning = false;
        Budget.SignalRoom();
        AfterGroup?.Invoke(_isStarved);
    }

    /// <summary>Applies the commit delay, so that more writers can join the next group.</summary>
    private void Gather()
    {
        long since = Stopwatch.GetTimestamp();
        if (_commitDelay.Begin(_lastWaiters, _lastBytes, _lastTime, Budget.Bytes))
        {
            while (!_hasUrgent && !_stopping && _commitDelay.ShouldWait(Budget.Bytes, Stopwatch.GetElapsedTime(since)))
            {
                _ = Thread.Yield();
            }
        }
    }

    private void TakeQueued()
    {
        bool isAlone = Together.TryEnter(WriteGroupPatience);
        lock (_queueGate)
        {
            _hasQueued = false;
            _hasUrgent = false;
            _isFlushTaken |= _isFlushQueued;
            _isFlushQueued = false;
            (_urgent, _urgentTaken) = (_urgentTaken, _urgent);
            foreach (StagedWork work in _queue)
            {
                _pending.Enqueue(work);
            }

            _queue.Clear();
        }

        if (isAlone)
        {
            Together.Exit();
        }
    }

    /// <summary>
    /// Writes one group commit to the journal: first the urgent work (which frees journal space), then other queued work up to the group
    /// size limit. Returns true if a flush is required.
    /// </summary>
    private bool WriteGroup()
    {
        _health.ThrowIfFailed();
        bool needsFlush = false;
        foreach (StagedWork work in _urgentTaken)
        {
            Invariant.Holds(work.TryWrite(_writer), "the reserved journal space must fit every record that is allowed to use it");
            _group.Add(work);
            needsFlush |= work.NeedsFlush;
        }

        _urgentTaken.Clear();
        _isStarved = false;
        while (_pending.TryPeek(out StagedWork? work))
        {
            if (!work.TryWrite(_writer))
            {
                _isStarved = !TryFailStarved(ref needsFlush);
                break;
            }

            _ = _pending.Dequeue();
            _group.Add(work);
            needsFlush |= work.NeedsFlush;
            if (_flusher.UnflushedBytes > FlushGroupBytesMax && needsFlush)
            {
                break;
            }
        }

        return needsFlush;
    }

    /// <summary>
    /// Handles the queued work when the journal is full. If the disk is full too, fails that work and returns true. Otherwise returns
    /// false, and the work keeps waiting. Trims and deletes are not failed but written to the journal file's reserved space, so that
    /// blocked appends cannot prevent freeing space.
    /// </summary>
    private bool TryFailStarved(ref bool needsFlush)
    {
        if (_noRoomBecause is not { } reason)
        {
            return false;
        }

        while (_pending.TryPeek(out StagedWork? work))
        {
            bool isWritten = work.FreesSpace && work.TryWrite(_writer);
            _ = _pending.Dequeue();
            if (isWritten)
            {
                _group.Add(work);
                needsFlush |= work.NeedsFlush;
            }
            else
            {
                work.Fail(reason);
            }
        }

        return true;
    }

    private void CompleteGroup(bool needsFlush)
    {
        if (needsFlush && _pending.Count == 0)
        {
            _writer.AppendFlushMark();
            _writer.WriteOut();
        }

        int waiters = 0;
        long bytes = 0;
        foreach (StagedWork work in _group)
        {
            waiters += work.Waiters;
            bytes += work.StagedBytes;
            work.Complete(needsFlush ? Durability.Disk : Durability.Kernel);
        }

        _flushes += needsFlush ? 1 : 0;
        _lastWaiters = waiters;
        _lastBytes = needsFlush ? bytes : 0;
    }

    private GroupState PublishGroup(bool needsFlush)
    {
        if (needsFlush && _flusher.TryWriteOutAndFlush(_group))
        {
            return GroupState.Flushed;
        }

        _writer.WriteOut();
        foreach (StagedWork work in _group)
        {
            work.Publish();
        }

        return needsFlush ? GroupState.AwaitsFlush : GroupState.NeedsNoFlush;
    }

    /// <summary>Fails the engine and all pending work, and returns the exception for callers. Requires the journal write lock.</summary>
    public StorageException Fail(Exception fault)
    {
        StorageException cause = fault as StorageException ?? new InternalFaultException(fault);
        if (cause is not EngineFailedException)
        {
            _health.Fail(cause);
        }

        if (cause.IsTransient)
        {
            // The disk filled up during a group commit. Part of the group may be in the journal, so the error must not look retryable.
            cause = new EngineFailedException(cause);
        }

        foreach (StagedWork work in _group.Concat(_urgentTaken).Concat(_pending))
        {
            work.Fail(cause);
        }

        _urgentTaken.Clear();
        _pending.Clear();
        _isStarved = false;
        Debug.Assert(_health.Failure is not null, "a failed group commit must put the engine in the failed state");
        return cause;
    }
}
