using System.Collections.Immutable;

namespace Walrus.Cluster.Queues;

/// <summary>
/// A queue in memory on its coordinator, from its first request until it is idle or the coordinator stops. Consume requests are served in
/// arrival order by one loop, and share one wait for new records. Other requests run immediately. A response is sent only after the writes
/// it depends on have committed. Thread-safe.
/// </summary>
internal sealed class ActiveQueue
{
    /// <summary>Idle time after which a coordinator unloads a consumer group that has no unfinished deliveries.</summary>
    public static readonly TimeSpan GroupIdleMax = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How soon a consumer group searches again for records to deliver, if its last search may have missed some, for example because a read
    /// failed.
    /// </summary>
    public static readonly TimeSpan GroupWatchPause = TimeSpan.FromMilliseconds(50);

    private readonly QueueContext _queue;
    private readonly QueueDeliveries _deliveries;
    private readonly QueueCaches _caches;
    private readonly QueueSignal _signal;
    private readonly QueueWriter _writer;
    private readonly QueueLedger _ledger;
    private readonly WaitingPolls _polls;
    private readonly QueueDispatcher _dispatcher;
    private readonly QueueChanges _changes;
    private TimeSpan _touchedAt;
    private bool _isServed; // True while the loop runs. It then owns the caches, because it reads them outside the lock.

    public ActiveQueue(CursorCoordinator owner, QueueKey key, QueueDeliveries deliveries)
    {
        _queue = new QueueContext(owner, key);
        _deliveries = deliveries;
        _touchedAt = _queue.Now;
        _caches = new QueueCaches(owner, key);
        _signal = new QueueSignal(_queue, _caches.Idle);
        _writer = new QueueWriter(owner, key);
        _ledger = new QueueLedger(_queue, deliveries, _writer, _caches, _signal);
        _polls = new WaitingPolls(_queue, _writer, _signal);
        _dispatcher = new QueueDispatcher(_queue, _ledger, _polls, new RecordFinder(_queue, _ledger, _caches, _signal));
        _changes = new QueueChanges(_queue, _ledger, _polls, _caches.Entries, _signal);
        foreach (Deliveries part in deliveries.Partitions.Values)
        {
            part.Failed.ResumeBackoffs(_queue.Now, owner.Context.Time.GetUtcNow());
        }
    }

    /// <summary>The in-flight record count per partition.</summary>
    public Dictionary<PartitionNumber, int> InFlight
    {
        get
        {
            lock (_queue.Gate)
            {
                return _deliveries.InFlightByPartition;
            }
        }
    }

    /// <summary>True if the group has work to do, or memory to account for, even without consumers.</summary>
    private bool HasStoredState => _deliveries.Policy is null ? _deliveries.HasDead : _deliveries.HasUnfinishedDeliveries;

    /// <summary>Accepts a request. Returns false if this instance was evicted and the caller must create another.</summary>
    public bool TryTake(PendingQueueRequest turn)
    {
        bool startsLoop = false;
        lock (_queue.Gate)
        {
            if (_ledger.IsClosed)
            {
                return false;
            }

            _touchedAt = _queue.Now;
            if (turn.Question.IsForEntries)
            {
                if (_polls.Count >= CursorRequestQueue.TurnsMax)
                {
                    turn.Complete(QueueRpcResponse.Unmoved(
                        $"{CursorRequestQueue.TurnsMax} requests are already waiting for the group, which is the limit; retry later"));
                    return true;
                }

                turn.Deadline = _touchedAt + turn.Question.Wait;
                turn.IsPrefetch = _deliveries.HoldsAny(turn.Question.Member);
                startsLoop = !_isServed;
                _isServed = true;
                _polls.Add(turn);
            }
        }

        if (startsLoop)
        {
            _ = RunAsync();
        }
        else if (!turn.Question.IsForEntries)
        {
            _ = _changes.RunAsync(turn);
        }

        return true;
    }

    /// <inheritdoc cref="WaitingPolls.Expire"/>
    public void EndWaits(NodeId node)
    {
        lock (_queue.Gate)
        {
            _polls.Expire(node);
        }
    }

    /// <summary>
    /// Frees the read cache if the group is idle. Also closes an idle group if its topic is deleted, or if it has nothing in flight after
    /// <see cref="GroupIdleMax"/>. Returns true if the group was closed.
    /// </summary>
    public bool TryRetire()
    {
        lock (_queue.Gate)
        {
            QueueRemovals.Report(_queue, _ledger);
            if (HasStoredState)
            {
                _ledger.Advance();
            }

            TimeSpan idle = _queue.Now - _touchedAt;
            if (_isServed || idle < CoordinatorLimits.IdleMax)
            {
                return false;
            }

            ClearCaches();
            _ledger.Advance();
            bool isOver = _queue.FindTopic() is null || (idle >= GroupIdleMax && _deliveries.InFlight == 0 && !HasStoredState);
            if (!isOver || !_writer.HasSettled)
            {
                return false;
            }

            _ledger.Close();
            return true;
        }
    }

    /// <summary>Closes the group and fails its waiting requests.</summary>
    public void Retire(QueueRpcResponse response)
    {
        lock (_queue.Gate)
        {
            _ledger.Close();
            if (!_isServed)
            {
                ClearCaches();
            }

            _signal.Wake();
            _polls.FailAll(response);
        }
    }

    /// <summary>
    /// Returns the group's in-flight deliveries for this node's next coordinator, or null if there are none. Call after
    /// <see cref="Retire"/>. Unfinished requests will be retried on that coordinator, so their effects are undone.
    /// </summary>
    public QueueDeliveries? HandOn()
    {
        if (_queue.Owner.FindGroup(_queue.Key) is not { } state)
        {
            return null;
        }

        QueueDeliveries successor = new(state);
        lock (_queue.Gate)
        {
            successor.Inherit(_deliveries);
        }

        foreach ((QueueRpcRequest request, QueueRpcResponse response) in _writer.Untold())
        {
            Undo(successor, request, response);
        }

        return successor.Tracked > 0 || successor.HasPauses ? successor : null;
    }

    /// <summary>Drops a delivery that was never sent. A record whose acknowledgement was not written stays with its consumer.</summary>
    private void Undo(QueueDeliveries successor, QueueRpcRequest request, QueueRpcResponse unsent)
    {
        foreach (DeliveryReceipt receipt in unsent.Deliveries.Select(static delivery => delivery.Receipt))
        {
            successor.Of(receipt.Partition).Withdraw(receipt.Offset, receipt.Stamp);
        }

        if (request.Verb != QueueVerb.Acknowledge)
        {
            return;
        }

        foreach ((int index, DeliveryReceipt receipt) in request.Receipts.Index())
        {
            bool wasLate = unsent.Late.BinarySearch(index) >= 0;
            if (!wasLate)
            {
                successor.Of(receipt.Partition).Resume(receipt.Offset, receipt.Stamp, _queue.Now + ClusterTimeouts.RouteWaitMax);
            }
        }
    }

    /// <summary>Serves consume requests until none is waiting.</summary>
    private async Task RunAsync()
    {
        try
        {
            while (BeginRound() is [_, ..] heads)
            {
                bool hasChanged = false;
                foreach (PendingQueueRequest head in heads)
                {
                    _queue.Owner.Over.ThrowIfCancellationRequested();
                    if (await _dispatcher.ServeAsync(head, isFirst: head == heads[0]))
                    {
                        hasChanged = true;
                    }
                }

                if (!hasChanged)
                {
                    await WaitAsync();
                }
            }
        }
        catch (Exception e) when (_queue.IsShutdown(e))
        {
            End(QueueRpcResponse.Changing);
        }
        catch (Exception e)
        {
            _queue.Fail(e);
            End(QueueRpcResponse.Unmoved($"the group's coordinator failed: {e.Message}"));
        }
    }

    /// <summary>Returns the consume requests to serve next. If there are none, the loop must end.</summary>
    private List<PendingQueueRequest> BeginRound()
    {
        lock (_queue.Gate)
        {
            _signal.Reset();
            _polls.RemoveAbandoned();
            if (_polls.Count == 0)
            {
                _isServed = false;
                if (_ledger.IsClosed)
                {
                    ClearCaches();
                }

                return [];
            }

            _ledger.Advance();
            _dispatcher.BeginRound();
            bool isFull = _deliveries.Tracked >= QueueLimits.InFlightMax || _queue.Node.Groups.RoomFor(_deliveries.Tracked) == 0;
            return _polls.SelectNext(isFull);
        }
    }

    /// <summary>Waits for new records, a visibility timeout or a long-poll deadline.</summary>
    private ValueTask WaitAsync()
    {
        TimeSpan timeout;
        IPartitionWatch? watch = null;
        lock (_queue.Gate)
        {
            if (_polls.Count == 0 || _signal.IsSet)
            {
                return ValueTask.CompletedTask;
            }

            TimeSpan due = _polls.NextDeadline;
            if (_deliveries.NextEnd is { } lockEnd && lockEnd < due)
            {
                due = lockEnd;
            }

            timeout = due - _queue.Now;
            if (_deliveries.Tracked < QueueLimits.InFlightMax && !_deliveries.IsPaused)
            {
                watch = _caches.Idle.Watch;
                if (_dispatcher.IsIncomplete && timeout > GroupWatchPause)
                {
                    timeout = GroupWatchPause;
                }
            }
        }

        return _signal.WaitAsync(watch, timeout);
    }

    private void ClearCaches()
    {
        _caches.Clear();
        foreach (Deliveries part in _deliveries.Partitions.Values)
        {
            part.Order?.ClearCache();
        }

        _ledger.Account();
    }

    private void End(QueueRpcResponse response)
    {
        lock (_queue.Gate)
        {
            _isServed = false;
        }

        Retire(response);
    }
}
