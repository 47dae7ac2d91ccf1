using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>
/// A group that is in use at its owner. Consumers that want entries take turns, in order of arrival, and wait together when there are none; what they say about
/// entries that they have is done at once. Nothing is told before the records that it rests on are acknowledged.
/// </summary>
internal sealed partial class LiveGroup
{
    private readonly Lock _gate = new();
    private readonly List<GroupTurn> _waiting = [];
    private readonly CursorOwnership _owner;
    private readonly GroupKey _key;
    private readonly GroupDeliveries _book;
    private readonly GroupEntries _entries;
    private readonly GroupMoves _moves;
    private TaskCompletionSource _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TimeSpan _touchedAt;
    private int _counted;
    private bool _isServed;
    private bool _isClosed;

    public LiveGroup(CursorOwnership owner, GroupKey key, GroupDeliveries book)
    {
        _owner = owner;
        _key = key;
        _book = book;
        _entries = new GroupEntries(owner, key.Topic);
        _moves = new GroupMoves(owner, key);
        _touchedAt = Now;
        Account();
    }

    private TimeSpan Now => _owner.Parts.Now;

    /// <summary>Entries that consumers have, by partition.</summary>
    public Dictionary<PartitionNumber, int> InFlight
    {
        get
        {
            lock (_gate)
            {
                return _book.InFlightByPartition;
            }
        }
    }

    /// <summary>Takes a call in; false when this object has been retired and another is to be made.</summary>
    public bool TryTake(GroupTurn turn)
    {
        bool begins = false;
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            _touchedAt = Now;
            if (turn.Question.IsForEntries)
            {
                if (_waiting.Count >= Limits.CursorTurnsMax)
                {
                    turn.Complete(GroupAnswer.Unmoved($"{Limits.CursorTurnsMax} calls are already waiting for the group"));
                    return true;
                }

                turn.Deadline = _touchedAt + turn.Question.Wait;
                _waiting.Add(turn);
                begins = !_isServed;
                _isServed = true;
                Wake();
            }
        }

        if (begins)
        {
            _ = RunAsync();
        }
        else if (!turn.Question.IsForEntries)
        {
            _ = ChangeAsync(turn);
        }

        return true;
    }

    /// <summary>
    /// Clients of <paramref name="node"/> wait no longer: the next pass of the serving loop tells them what there is, or that there is nothing.
    /// </summary>
    public void EndWaits(NodeId node)
    {
        lock (_gate)
        {
            TimeSpan now = Now;
            foreach (GroupTurn turn in _waiting.Where(turn => turn.From == node && turn.Deadline > now))
            {
                turn.Deadline = now;
                Wake();
            }
        }
    }

    /// <summary>
    /// True when it has been idle for a while and nothing is in flight, or its topic was deleted: then it takes nothing any more. What it has read goes sooner.
    /// </summary>
    public bool TryRetire()
    {
        lock (_gate)
        {
            TimeSpan idle = Now - _touchedAt;
            if (_isServed || idle < Limits.CursorIdleMax)
            {
                return false;
            }

            _entries.Clear();
            _book.Expire(Now);
            bool isOver = _owner.Parts.View.State.FindTopic(_key.Topic) is null || (idle >= Limits.GroupIdleMax && _book.InFlight == 0);
            if (!isOver || !_moves.HasSettled)
            {
                return false;
            }

            Close();
            return true;
        }
    }

    /// <summary>Takes nothing any more; waiting calls are told that nothing was done.</summary>
    public void Retire(GroupAnswer answer)
    {
        lock (_gate)
        {
            Close();
            if (!_isServed)
            {
                _entries.Clear();
            }

            Wake();
            TellAll(answer);
        }
    }

    /// <summary>
    /// After <see cref="Retire"/>: what the log says of the group, and what consumers have, for this node's owner of the next segment. Null when consumers have
    /// nothing. Calls that were not confirmed are asked again there: what they were to get is free, and what they acknowledge stays with their consumers
    /// meanwhile.
    /// </summary>
    public GroupDeliveries? HandOn()
    {
        if (_owner.FindGroup(_key) is not { } state)
        {
            return null;
        }

        GroupDeliveries heir = new(state);
        lock (_gate)
        {
            heir.Inherit(_book);
        }

        foreach ((GroupQuestion question, GroupAnswer answer) in _moves.Untold())
        {
            foreach (DeliveryReceipt receipt in answer.Deliveries.Select(static delivery => delivery.Receipt))
            {
                heir.Of(receipt.Partition).Withdraw(receipt.Offset, receipt.Stamp);
            }

            foreach (DeliveryReceipt receipt in question.Verb == GroupVerb.Acknowledge ? question.Receipts.Where((_, place) => answer.Late.BinarySearch(place) < 0) : [])
            {
                heir.Of(receipt.Partition).Resume(receipt.Offset, receipt.Stamp, Now + Limits.RouteWaitMax, count: 1);
            }
        }

        return heir.Tracked > 0 ? heir : null;
    }

    /// <summary>Serves calls for entries until none is left.</summary>
    private async Task RunAsync()
    {
        bool wasAnnounced = false;
        try
        {
            while (Begin(out Task woken) is { } head)
            {
                _owner.Over.ThrowIfCancellationRequested();
                wasAnnounced = !await ServeAsync(head) && await WaitAsync(woken, wasAnnounced);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException && _owner.IsOver)
        {
            End(GroupAnswer.Changing);
        }
        catch (Exception e)
        {
            _owner.Parts.Log.GroupDied(_key, e);
            _owner.Break("a defect");
            End(GroupAnswer.Unmoved($"the group's owner failed: {e.Message}"));
        }
    }

    /// <summary>
    /// The first waiting call; null when there is none, and then the serving loop ends. <paramref name="woken"/> completes at the next event from now on.
    /// </summary>
    private GroupTurn? Begin(out Task woken)
    {
        lock (_gate)
        {
            _woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            woken = _woken.Task;
            _waiting.RemoveAll(static turn => Abandon(turn));
            if (_waiting.Count == 0)
            {
                _isServed = false;
                if (_isClosed)
                {
                    _entries.Clear();
                }

                return null;
            }

            // When no more entries may be in flight, a TAKE can still be served.
            _book.Expire(Now);
            bool isFull = _book.Tracked >= Limits.GroupInFlightMax || _owner.Parts.Groups.Room == 0;
            return (isFull ? _waiting.Find(static turn => turn.Question.Verb == GroupVerb.Take) : null) ?? _waiting[0];
        }
    }

    private static bool Abandon(GroupTurn turn)
    {
        if (turn.IsAbandoned)
        {
            turn.Complete(GroupAnswer.Abandoned);
            return true;
        }

        return false;
    }

    /// <summary>Waits until there may be something to hand out, or a call's wait has expired. True when entries were announced.</summary>
    private async Task<bool> WaitAsync(Task woken, bool wasAnnounced)
    {
        TimeSpan due;
        List<(PartitionId Partition, Offset From)> places = [];
        lock (_gate)
        {
            if (_waiting.Count == 0)
            {
                return false;
            }

            due = _waiting.Min(turn => turn.Deadline);
            due = (_book.NextEnd is { } end && end < due ? end : due) - Now;
            if (!wasAnnounced && _book.Tracked < Limits.GroupInFlightMax && _owner.Parts.View.State.FindTopic(_key.Topic) is { } topic)
            {
                places.AddRange(topic.Partitions.Select((_, number) => (topic.PartitionId(number), _book.Of(new PartitionNumber(number)).FreshFrom(Offset.Zero))));
            }
        }

        // A partition that announces entries and then has none is looked at again after a pause.
        due = wasAnnounced && due > Limits.GroupWatchPause ? Limits.GroupWatchPause : due;
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(_owner.Over);
        Task timer = Task.Delay(due > TimeSpan.Zero ? TimeSpan.FromMilliseconds(Math.Ceiling(due.TotalMilliseconds)) : TimeSpan.Zero, _owner.Parts.Time, over.Token);
        List<Task> waits = [woken, timer, .. places.Select(place => _owner.Parts.Reader.WaitAsync(place.Partition, place.From, over.Token).AsTask())];
        Task first = await Task.WhenAny(waits);
        await over.CancelAsync();
        foreach (Task wait in waits.Skip(1))
        {
            // However the wait ended (cancelled, or the store closes), the next read finds out.
            await wait.Quietly();
        }

        return first != woken && first != timer;
    }

    /// <summary>Wakes the serving loop.</summary>
    private void Wake() => _woken.TrySetResult();

    /// <summary>Counts what is kept in mind, for all groups together.</summary>
    private void Account()
    {
        int tracked = _isClosed ? 0 : _book.Tracked;
        _owner.Parts.Groups.Add(tracked - _counted);
        _counted = tracked;
    }

    private void Close()
    {
        _isClosed = true;
        Account();
    }

    private void End(GroupAnswer answer)
    {
        lock (_gate)
        {
            _isServed = false;
        }

        Retire(answer);
    }

    private HandOutStamp NextStamp() => new(_owner.Segment, _owner.Parts.Groups.NextStamp());
}
