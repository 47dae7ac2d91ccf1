using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <content>Acknowledges appends once an ack quorum has stored them.</content>
internal sealed partial class SegmentLeader
{
    /// <summary>
    /// Advances the leader's log end and completes committed appends. <paramref name="added"/> is the append that was just written, if any.
    /// </summary>
    private void Grown(Offset durable, AppendWaiter? added)
    {
        AppendWaiter? here = added;
        AppendWaiter? done;
        bool isOver;
        bool hasMoved;
        int wanted;
        lock (_gate)
        {
            hasMoved = _step!.Grow(_storage!.End, Offset.Max(durable, _context.DurableEnd(_storage)));
            isOver = _isOver;
            _context.Invariants.Require(isOver || _step.Committed <= _storage.End, "the high watermark never passes the stored log");
            ScheduleTick();
            if (added is { IsForQuorum: true } && !isOver)
            {
                _waiting.Enqueue(added, added.Offset.Value);
                added = null;
            }

            done = TakeCommitted();
            wanted = Wanted();
        }

        if (here is not null)
        {
            _fence.Exit(); // Stop counting the append as in flight before any caller's continuation runs.
        }

        Finish(done, hasMoved, wanted);
        if (added is not null)
        {
            bool isCommitted = !isOver || (added.IsForQuorum && added.Offset < Committed);
            Complete(added, new AppendOutcome(isCommitted ? AppendStatus.Acknowledged : AppendStatus.Unknown, added.Offset));
        }
    }

    private void Finish(AppendWaiter? done, bool hasMoved, int wanted)
    {
        if (hasMoved)
        {
            _copy.RaiseMoved(); // Notify readers before producers, so that a Fetch sent after an acknowledgement sees the records.
        }

        CompleteAll(done, AppendStatus.Acknowledged);
        for (int index = 0; wanted != 0; index++, wanted >>= 1)
        {
            if ((wanted & 1) != 0)
            {
                _context.Senders.Call(_lanes[index].Node, _lanes[index]);
            }
        }
    }

    private AppendWaiter? TakeCommitted()
    {
        AppendWaiter? first = null;
        AppendWaiter? last = null;
        while (_step is not null && _waiting.TryPeek(out AppendWaiter? waiter, out long offset) && offset < _step.Committed.Value)
        {
            _ = _waiting.Dequeue();
            first ??= waiter;
            last?.NextDone = waiter;
            last = waiter;
        }

        return first;
    }

    private void CompleteAll(AppendWaiter? first, AppendStatus status)
    {
        while (first is not null)
        {
            AppendWaiter waiter = first;
            first = waiter.NextDone;
            waiter.NextDone = null;
            Complete(waiter, new AppendOutcome(status, waiter.Offset));
        }
    }

    private void Complete(AppendWaiter waiter, in AppendOutcome outcome)
    {
        if (waiter.IsForQuorum)
        {
            _ = Interlocked.Decrement(ref _pending);
        }

        waiter.Complete(outcome);
    }
}
