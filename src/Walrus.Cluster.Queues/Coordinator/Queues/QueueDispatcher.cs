using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Serves one consume request at a time. The search for its records runs outside the queue's lock, so the dispatcher discards whatever a
/// seek, a truncation or another request has invalidated meanwhile, and delivers the rest under the lock.
/// </summary>
internal sealed class QueueDispatcher(QueueContext queue, QueueLedger ledger, WaitingPolls polls, RecordFinder finder)
{
    private static readonly TimeSpan RefetchTime = TimeSpan.FromMilliseconds(250);

    private readonly QueueDeliveries _deliveries = ledger.Deliveries;
    private TimeSpan _lastAttemptsFirstUntil;

    /// <summary>
    /// True if a search of this round may have missed deliverable records. No change notification will arrive for those records, so the
    /// group must poll for them.
    /// </summary>
    public bool IsIncomplete { get; private set; }

    public void BeginRound() => IsIncomplete = false;

    /// <summary>
    /// Tries to deliver records to the waiting consume request <paramref name="head"/>. If there are none, completes the long polls that
    /// have timed out. Returns false if nothing changed, so that the caller should wait before it tries again.
    /// </summary>
    public async Task<bool> ServeAsync(PendingQueueRequest head, bool isFirst)
    {
        PendingQueueRequest[] alike;
        int version;
        int room;
        int freshRoom;
        lock (queue.Gate)
        {
            if (TryReject(head) || TryEndPrefetch(head))
            {
                return true;
            }

            alike = polls.FindAlike(head);
            if (_deliveries.IsPaused)
            {
                return polls.DismissExpired(alike, problem: null, isFull: false);
            }

            version = _deliveries.Version;
            (room, freshRoom) = RoomFor(head.Question);
        }

        bool hasExpired = Array.Exists(alike, turn => turn.Deadline <= queue.Now);
        using QueueSearch search = new(head.Question, queue.Metadata, room, freshRoom);
        await finder.FindAsync(search, isFirst, mayBeLast: !head.IsPrefetch);
        if (hasExpired && search.Found.Count == 0)
        {
            await finder.FindSkippedAsync(search);
        }

        if (search.Found.Count > 0 && !_deliveries.IsCreated)
        {
            await CreateAtStartsAsync(search);
        }

        if (head.Question.Verb == QueueVerb.Receive && search.Found.Count > 0 && !await queue.Owner.IsStillOwnerAsync())
        {
            // This node may have been replaced as coordinator, and its successor may have acknowledged these records. TAKE needs no such
            // check: it writes to the log before it responds, and that write would fail.
            search.Found.Clear();
            search.Problem = QueueRpcResponse.Unconfirmed.Reason;
        }

        if (search.Problem is not null || search.HasMetNodeLimit || freshRoom <= 0)
        {
            IsIncomplete = true;
        }

        lock (queue.Gate)
        {
            return Conclude(head, alike, search, version);
        }
    }

    /// <summary>Builds the response, which takes ownership of the value buffers.</summary>
    private static QueueRpcResponse BuildResponse(QueueSearch search, Func<PartitionNumber, Entry, QueueDelivery> deliver)
    {
        ImmutableArray<QueueDelivery>.Builder deliveries = ImmutableArray.CreateBuilder<QueueDelivery>(search.Found.Count);
        foreach ((PartitionNumber partition, Entry entry) in search.Found)
        {
            deliveries.Add(deliver(partition, entry));
        }

        return new QueueRpcResponse(CursorStatus.Done) { Deliveries = deliveries.MoveToImmutable(), Holds = search.PassOn() };
    }

    /// <summary>Creates a queue that does not start at the log start offsets. That outdates the search.</summary>
    private async Task CreateAtStartsAsync(QueueSearch search)
    {
        if (await queue.Node.FindStarts(queue.Key) is not { } starts)
        {
            search.Found.Clear();
            search.Problem = $"the offsets of Kafka group {queue.Key.Name}, at which the new queue would start, cannot be read; retry";
            return;
        }

        lock (queue.Gate)
        {
            if (!starts.IsEmpty && !_deliveries.IsCreated && !ledger.IsClosed && queue.Owner.NoRoomFor(queue.Key) is null)
            {
                ledger.Create(starts, turn: null);
            }
        }
    }

    /// <summary>Acts on a search that began at <paramref name="version"/>. Returns false if nothing changed.</summary>
    private bool Conclude(PendingQueueRequest head, PendingQueueRequest[] alike, QueueSearch search, int version)
    {
        if (search.IsGone)
        {
            polls.FailAll(QueueRpcResponse.Gone);
            return true;
        }

        if (_deliveries.Version != version || (search.Found.Count > 0 && _deliveries.MustWait(head.Question.Member)))
        {
            return true;
        }

        ClusterMetadata now = queue.Metadata;
        int lost = search.Found.RemoveAll(item =>
            !_deliveries.Of(item.Partition).IsAvailable(item.Entry.Offset)
                || search.IsLost(queue.IdOf(item.Partition), item.Entry.Offset, now));
        if (search.Found.Count > 0)
        {
            Deliver(head, search);
            return true;
        }

        if (lost > 0)
        {
            return true;
        }

        // Respond EMPTY only if no partition was skipped as idle. If a long poll expired during this search, the next search checks the
        // skipped partitions.
        if (search.Skipped.Count > 0 && search.Problem is null)
        {
            return false;
        }

        return polls.DismissExpired(alike, search.Problem, isFull: search.FreshRoom <= 0);
    }

    /// <summary>Ends a consume request that the queue cannot serve in its current state.</summary>
    private bool TryReject(PendingQueueRequest turn)
    {
        if (FindRejection(turn.Question) is not { } rejection)
        {
            return false;
        }

        polls.Dismiss(turn, rejection);
        return true;
    }

    private QueueRpcResponse? FindRejection(QueueRpcRequest request)
    {
        if (request.Member != 0 && !_deliveries.IsCreated)
        {
            return QueueRpcResponse.NotCreated;
        }

        if (ledger.LacksConfigsOf(request))
        {
            return QueueRpcResponse.Unmoved("the group's configs have not reached its coordinator yet");
        }

        if (request.Verb == QueueVerb.Take && _deliveries.OrdersByKey)
        {
            return QueueRpcResponse.Rejected(
                $"group {queue.Key.Name} has {QueueConfig.Order.Name}=key, and TAKE finishes a record before it is processed; use "
                    + "RECEIVE, or consume --ack");
        }

        return null;
    }

    /// <summary>
    /// A prefetch must not acquire a last attempt. It ends instead, and the client fetches again when its application polls. The other
    /// partitions pause briefly, because the consumer would otherwise always hold some of their records.
    /// </summary>
    private bool TryEndPrefetch(PendingQueueRequest turn)
    {
        if (!turn.IsPrefetch || !HasLastAttemptFor(turn.Question))
        {
            return false;
        }

        _lastAttemptsFirstUntil = queue.Now + RefetchTime;
        polls.Dismiss(turn, QueueRpcResponse.Empty);
        return true;
    }

    private bool HasLastAttemptFor(QueueRpcRequest request) =>
        request.Partitions.Any(partition => _deliveries.Of(partition).Failed.LastAttempts.Count > 0);

    /// <summary>True while a share consumer's request must yield to the last attempts of other partitions.</summary>
    private bool YieldsToLastAttempts(QueueRpcRequest request) =>
        request.Member != 0 && queue.Now < _lastAttemptsFirstUntil && _deliveries.HasLastAttempts && !HasLastAttemptFor(request);

    /// <summary>Returns how many records a request may get, and how many of them for the first time.</summary>
    private (int Room, int FreshRoom) RoomFor(QueueRpcRequest request)
    {
        if (request.Verb == QueueVerb.Take)
        {
            return (request.EntriesMax, request.EntriesMax);
        }

        bool mustWait = _deliveries.MustWait(request.Member) || YieldsToLastAttempts(request);
        int room = mustWait ? 0 : Math.Min(request.EntriesMax, QueueLimits.InFlightMax - _deliveries.InFlight);
        if (_deliveries.OrdersByKey)
        {
            return (room, room); // A record counts against the limits from its scan.
        }

        int tracked = _deliveries.Tracked;
        int freshWanted = Math.Min(room, QueueLimits.InFlightMax - tracked);
        return (room, queue.Node.Groups.Fit(freshWanted, tracked));
    }

    /// <summary>Delivers the selected records to a consumer.</summary>
    private void Deliver(PendingQueueRequest turn, QueueSearch search)
    {
        if (!polls.TryRemove(turn) || !ledger.TryBegin(turn))
        {
            return;
        }

        if (turn.Question.Verb == QueueVerb.Probe)
        {
            turn.Complete(QueueRpcResponse.Done);
            return;
        }

        if (!_deliveries.IsCreated && queue.Owner.NoRoomFor(queue.Key) is { } tooMany)
        {
            turn.Complete(QueueRpcResponse.Rejected(tooMany));
            return;
        }

        ledger.CreateIfMissing();
        DeliveryStamp stamp = ledger.NextStamp();
        if (turn.Question.Verb == QueueVerb.Receive)
        {
            polls.MarkAsPrefetch(turn.Question.Member);
            ledger.Respond(turn, LockRecords(turn.Question, search, stamp));
        }
        else
        {
            TakeRecords(turn, search, stamp);
        }

        ledger.Account();
    }

    /// <summary>Locks the selected records for the consumer, and returns its response.</summary>
    private QueueRpcResponse LockRecords(QueueRpcRequest request, QueueSearch search, DeliveryStamp stamp)
    {
        TimeSpan until = queue.Now + request.Visibility;
        return BuildResponse(search, (partition, entry) =>
        {
            Deliveries part = _deliveries.Of(partition);
            int count = part.HandOut(entry.Offset, stamp, until, request.Member, request.IsolatesSuspects);
            bool isSuspect = request.IsolatesSuspects && part.Suspects.Contains(entry.Offset);
            return new QueueDelivery(new DeliveryReceipt(partition, entry.Offset, stamp), count, entry) { IsSuspect = isSuspect };
        });
    }

    /// <summary>Acknowledges the selected records, and delivers them once that has committed.</summary>
    private void TakeRecords(PendingQueueRequest turn, QueueSearch search, DeliveryStamp stamp)
    {
        AckedRuns taken = new();
        foreach ((PartitionNumber partition, Entry entry) in search.Found)
        {
            taken.Add(partition, entry.Offset);
        }

        QueueRpcResponse response = BuildResponse(
            search, (partition, entry) => new QueueDelivery(new DeliveryReceipt(partition, entry.Offset, stamp), Count: 1, entry));
        ledger.Acknowledge(search.Began, taken, turn, response);
    }
}
