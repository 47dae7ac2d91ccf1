namespace Walrus.Cluster.Queues;

/// <summary>
/// A queue's consume requests that wait for records, in arrival order. Whoever removes a request responds to it, so each gets one
/// response. The caller must hold the queue's lock.
/// </summary>
internal sealed class WaitingPolls(QueueContext queue, QueueWriter writer, QueueSignal signal)
{
    private readonly List<PendingQueueRequest> _polls = [];

    public int Count => _polls.Count;

    /// <summary>The earliest deadline. There must be a request.</summary>
    public TimeSpan NextDeadline => _polls.Min(static poll => poll.Deadline);

    public void Add(PendingQueueRequest poll)
    {
        _polls.Add(poll);
        signal.Wake();
    }

    /// <summary>Returns false if the request has already ended. Otherwise the caller must respond to it.</summary>
    public bool TryRemove(PendingQueueRequest poll) => _polls.Remove(poll);

    /// <summary>Ends the requests whose callers have stopped waiting.</summary>
    public void RemoveAbandoned() => _polls.RemoveAll(static poll => TryEndAbandoned(poll));

    /// <summary>
    /// Returns the requests to serve next: one for all native consumers, and that of each share consumer, because they read different
    /// partitions.
    /// </summary>
    /// <param name="isFull">True at the limit on unacknowledged records.</param>
    public List<PendingQueueRequest> SelectNext(bool isFull)
    {
        PendingQueueRequest? native = null;
        if (isFull)
        {
            // A TAKE can still be served, because it leaves no record in flight.
            native = _polls.Find(static poll => poll.Question.Verb == QueueVerb.Take);
        }

        native ??= _polls.Find(static poll => poll.Question.Member == 0);
        return _polls.FindAll(poll => poll == native || poll.Question.Member != 0);
    }

    /// <summary>Returns the requests for which a search for <paramref name="head"/> holds too.</summary>
    public PendingQueueRequest[] FindAlike(PendingQueueRequest head)
    {
        if (head.Question.Member != 0)
        {
            return [head];
        }

        return [.. _polls.Where(static poll => poll.Question.Member == 0)];
    }

    /// <summary>Notes that a share consumer has got records while its other requests wait.</summary>
    public void MarkAsPrefetch(long member)
    {
        foreach (PendingQueueRequest poll in _polls)
        {
            if (member != 0 && poll.Question.Member == member)
            {
                poll.IsPrefetch = true;
            }
        }
    }

    /// <summary>Expires the long polls of clients connected to <paramref name="node"/>.</summary>
    public void Expire(NodeId node)
    {
        TimeSpan now = queue.Now;
        foreach (PendingQueueRequest poll in _polls)
        {
            if (poll.From == node && poll.Deadline > now)
            {
                poll.Deadline = now;
                signal.Wake();
            }
        }
    }

    /// <summary>Ends a long poll without records.</summary>
    public void Dismiss(PendingQueueRequest poll, QueueRpcResponse response)
    {
        if (_polls.Remove(poll))
        {
            _ = poll.TryBegin();
            writer.Answer(poll, response);
        }
    }

    /// <summary>Ends the long polls of a share consumer without records.</summary>
    public void DismissMember(long member)
    {
        foreach (PendingQueueRequest poll in _polls.FindAll(poll => member != 0 && poll.Question.Member == member))
        {
            Dismiss(poll, QueueRpcResponse.Empty);
        }
    }

    /// <summary>Ends those of the given long polls that have expired. Returns true if there were any.</summary>
    public bool DismissExpired(PendingQueueRequest[] polls, string? problem, bool isFull)
    {
        TimeSpan now = queue.Now;
        PendingQueueRequest[] expired = Array.FindAll(polls, poll => poll.Deadline <= now);
        foreach (PendingQueueRequest poll in expired)
        {
            Dismiss(poll, ResponseAtDeadline(poll.Question, problem, isFull));
        }

        return expired.Length > 0;
    }

    /// <summary>Ends all requests at once, without waiting for the queue's writes.</summary>
    public void FailAll(QueueRpcResponse response)
    {
        foreach (PendingQueueRequest poll in _polls)
        {
            poll.Complete(response);
        }

        _polls.Clear();
    }

    private static QueueRpcResponse ResponseAtDeadline(QueueRpcRequest request, string? problem, bool isFull)
    {
        if (problem is not null)
        {
            return QueueRpcResponse.Unmoved(problem);
        }

        if (isFull && request is { Verb: QueueVerb.Receive, Member: 0 })
        {
            return QueueRpcResponse.Rejected("too many entries are in flight; acknowledge or release some");
        }

        return QueueRpcResponse.Empty;
    }

    private static bool TryEndAbandoned(PendingQueueRequest poll)
    {
        if (!poll.IsAbandoned)
        {
            return false;
        }

        poll.Complete(QueueRpcResponse.Abandoned);
        return true;
    }
}
