using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Keeps a queue's delivery state and its log in step. Only this type writes the queue's log records. A change takes effect in memory at
/// once, and every later response waits until its record has committed. The caller must hold the queue's lock.
/// </summary>
internal sealed class QueueLedger
{
    private readonly QueueContext _queue;
    private readonly QueueDeliveries _deliveries;
    private readonly QueueWriter _writer;
    private readonly QueueCaches _caches;
    private readonly QueueSignal _signal;
    private readonly DeadLetterArchiver _archiver;
    private QueueTable? _configuredBy;

    public QueueLedger(QueueContext queue, QueueDeliveries deliveries, QueueWriter writer, QueueCaches caches, QueueSignal signal)
    {
        _queue = queue;
        _deliveries = deliveries;
        _writer = writer;
        _caches = caches;
        _signal = signal;
        _archiver = new DeadLetterArchiver(queue, this);
        Usage = new QueueUsage(queue.Owner);
        Configure();
    }

    public QueueDeliveries Deliveries => _deliveries;

    public QueueUsage Usage { get; }

    /// <summary>True once the queue has been evicted or its coordinator has stopped. It then starts no request.</summary>
    public bool IsClosed { get; private set; }

    private SegmentNumber Segment => _queue.Owner.Segment;

    /// <summary>True if the request depends on configs that are newer than those in effect.</summary>
    public bool LacksConfigsOf(QueueRpcRequest request) => request.ConfigVersion > _configuredBy!.Version;

    public DeliveryStamp NextStamp() => new(Segment, _queue.Node.Groups.NextStamp());

    /// <summary>
    /// Marks the request as started, so that it can no longer be cancelled. Fails it and returns false if the group is closed or the caller
    /// has stopped waiting.
    /// </summary>
    public bool TryBegin(PendingQueueRequest turn)
    {
        if (!IsClosed && turn.TryBegin())
        {
            return true;
        }

        turn.Complete(IsClosed ? QueueRpcResponse.Changing : QueueRpcResponse.Abandoned);
        return false;
    }

    /// <inheritdoc cref="QueueWriter.Answer"/>
    public void Respond(PendingQueueRequest turn, QueueRpcResponse response) => _writer.Answer(turn, response);

    public void Close()
    {
        IsClosed = true;
        Account();
    }

    /// <summary>Reports this group's unfinished and cached records to the counters that enforce the node-wide limits.</summary>
    public void Account()
    {
        if (IsClosed)
        {
            Usage.Report(tracked: 0, cachedBytes: 0);
        }
        else
        {
            Usage.Report(_deliveries.Tracked, _deliveries.CachedBytes);
        }
    }

    /// <summary>Applies the current configs.</summary>
    public void Configure()
    {
        QueueTable queues = _queue.Metadata.Queues;
        if (queues != _configuredBy)
        {
            _configuredBy = queues;
            QueueKey key = _queue.Key;
            _deliveries.Configure(LetterGroups.Contains(key.Name) ? null : queues.Of(key.Name.Value).PolicyFor(key.Topic));
            Account();
            _signal.Wake();
        }
    }

    /// <summary>Applies the current configs and time.</summary>
    public void Advance()
    {
        Configure();
        bool hasExpired = _deliveries.Expire(_queue.Now);
        if (hasExpired)
        {
            _signal.Wake();
        }

        StoreFailures();
        ForgetDeletedRetries();
    }

    /// <summary>Stores all start offsets in one record, because a partition without one starts at its beginning.</summary>
    public void Create(ImmutableArray<Offset> offsets, PendingQueueRequest? turn)
    {
        DeliveryStamp stamp = NextStamp();
        ImmutableArray<AckedPart> starts =
            [.. offsets.Select((start, number) => new AckedPart(new(number), start, [], NewestOf(new(number))))];
        _writer.Write(new QueueCreated(Segment, _queue.Key, stamp) { Starts = starts }, turn, QueueRpcResponse.Done);
        _deliveries.Create(stamp);
        foreach (AckedPart start in starts)
        {
            _deliveries.Place(start.Partition, start.Position, stamp);
            _deliveries.Of(start.Partition).Newest = start.Newest;
        }
    }

    public void CreateIfMissing()
    {
        if (!_deliveries.IsCreated)
        {
            DeliveryStamp created = NextStamp();
            Write(new QueueCreated(Segment, _queue.Key, created));
            _deliveries.Create(created);
            StartAtLogStart();
        }
    }

    public void Drop(PendingQueueRequest turn)
    {
        _writer.Write(new QueueDropped(Segment, _queue.Key), turn, QueueRpcResponse.Done);
        _deliveries.Drop();
    }

    /// <summary>Sets the group's position in a partition. Creates the group if it does not exist.</summary>
    public void Seek(PartitionNumber partition, Offset position, PendingQueueRequest? turn) =>
        Seek(partition, position, NewestOf(partition), turn);

    public void Acknowledge(ClusterMetadata state, AckedRuns done, PendingQueueRequest? turn, QueueRpcResponse response)
    {
        ImmutableArray<AckedPart> parts = done.ToParts(partition => Renew(state, partition, out _));
        foreach (AckedPart part in parts)
        {
            _deliveries.Acknowledge(part);
        }

        parts = [.. parts.Select(part => part.WidenedTo(_deliveries.Of(part.Partition).Acked))];
        _writer.Write(new QueueAcknowledged(Segment, _queue.Key, parts), turn, response);
        Account();
        _signal.Wake();
    }

    /// <summary>Acknowledges the offset ranges that an operator's request names, except the letters that are being retried.</summary>
    public void AcknowledgeRanges(PendingQueueRequest turn)
    {
        QueueRpcRequest request = turn.Question;
        Deliveries part = Renew(request.Partition);
        ImmutableArray<int>.Builder late = ImmutableArray.CreateBuilder<int>();
        foreach ((int index, FailedDelivery letter) in request.Failures.Index())
        {
            if (part.Acked.Contains(letter.Offset) || part.IsDead(letter.Offset))
            {
                late.Add(index);
            }
            else
            {
                part.Record(letter);
            }
        }

        StoreFailures();
        AckedOffsets retried = new(Offset.Zero);
        foreach (Offset at in part.Failed.Dead)
        {
            retried.Add(new OffsetRange(at, at.Next));
        }

        AckedPart finished = AckedPart.Of(request.Partition, part.Acked.Position, request.Ranges.SelectMany(retried.GapsIn), part.Newest);
        _deliveries.Acknowledge(finished);
        QueueAcknowledged record = new(Segment, _queue.Key, [finished.WidenedTo(part.Acked)]);
        _writer.Write(record, request.Failures.IsEmpty ? turn : null, QueueRpcResponse.Done);
        if (!request.Failures.IsEmpty)
        {
            _archiver.RespondWhenWritten(turn, late);
        }
    }

    /// <summary>Stores the new delivery counts, and starts archiving the records that were rejected or have no attempt left.</summary>
    public void StoreFailures()
    {
        if (IsClosed)
        {
            return;
        }

        foreach ((PartitionNumber partition, Deliveries part) in _deliveries.Partitions)
        {
            if (part.TakeUnstored() is [_, ..] failures)
            {
                SegmentNumber newest = Renew(partition).Newest;
                ImmutableArray<FailedDelivery> stored = [.. failures.Select(failure => WithBackoff(part, failure))];
                Write(new QueueFailed(Segment, _queue.Key, partition, newest, stored));
            }

            if (part.Failed.Dead.Count > 0)
            {
                _archiver.EnsureRunning();
            }
        }
    }

    /// <summary>Keeps the next coordinator from counting the same offsets again, or from counting a skipped marker as a record.</summary>
    public void StorePosition(PartitionNumber partition, Deliveries part)
    {
        // The stored position would end the pending dead letters below it. Their acknowledgement stores it instead.
        SegmentNumber newest = Renew(_queue.Metadata, partition, out var truncation).Newest;
        if (part.Failed.Dead.Count == 0 && truncation is null)
        {
            AckedPart position = new(partition, part.Acked.Position, [], newest);
            Write(new QueueAcknowledged(Segment, _queue.Key, [position]));
        }
    }

    /// <summary>Returns a partition's delivery state, after updating it with the number of the partition's newest segment.</summary>
    public Deliveries Renew(PartitionNumber partition) => Renew(_queue.Metadata, partition, out _);

    /// <summary>If the partition's log was truncated below the group's progress, rewinds the group and returns true.</summary>
    public bool RewindIfTruncated(PartitionNumber partition)
    {
        Deliveries part = Renew(_queue.Metadata, partition, out var truncation);
        if (truncation is not var (end, newest) || IsClosed || !_deliveries.IsCreated)
        {
            return false;
        }

        // Seek back, then restore the acknowledgements below the truncation point.
        _queue.Node.Log.WasCut(_queue.IdOf(partition), part.Reached, end);
        _caches.Forget(partition);
        AckedPart done = part.Acked.Below(partition, end) with { Newest = newest };
        Seek(partition, done.Position, newest, turn: null);
        Write(new QueueAcknowledged(Segment, _queue.Key, [done]));
        _deliveries.Acknowledge(done);
        Account();
        return true;
    }

    /// <summary>Moves the partition's position to its log start offset, if that is higher.</summary>
    public void ForgetDeleted(PartitionNumber partition, Deliveries part)
    {
        if (_queue.FindPartition(partition)?.Start is { } start && start > part.Acked.Position)
        {
            part.TrimTo(start);
            Account();
        }
    }

    /// <summary>Does the same for all partitions, if the queue has a retry policy.</summary>
    public void ForgetAllDeleted()
    {
        if (_deliveries.Policy is null || _queue.FindTopic() is not { } topic)
        {
            return;
        }

        for (int number = 0; number < topic.Partitions.Length; number++)
        {
            if (topic.Partitions[number].Start > Offset.Zero)
            {
                PartitionNumber partition = new(number);
                ForgetDeleted(partition, _deliveries.Of(partition));
            }
        }
    }

    /// <summary>Writes a record for which no request waits.</summary>
    private void Write(CursorRecord record) => _writer.Write(record, turn: null, QueueRpcResponse.Done);

    private SegmentNumber NewestOf(PartitionNumber partition) => _queue.FindPartition(partition)?.Last.Number ?? default;

    private void Seek(PartitionNumber partition, Offset position, SegmentNumber newest, PendingQueueRequest? turn)
    {
        bool isNew = !_deliveries.IsCreated;
        DeliveryStamp stamp = NextStamp();
        _writer.Write(new QueuePlaced(Segment, _queue.Key, partition, stamp, position, newest), turn, QueueRpcResponse.Done);
        _deliveries.Place(partition, position, stamp);
        _deliveries.Of(partition).Newest = newest;
        if (isNew)
        {
            StartAtLogStart();
        }
    }

    /// <summary>Moves a new queue to the log start offsets, so that earlier deletions do not count as its losses.</summary>
    private void StartAtLogStart()
    {
        ForgetAllDeleted();
        foreach ((PartitionNumber partition, Deliveries part) in _deliveries.Partitions)
        {
            if (part.Trimmed.Count > 0 && _deliveries.Policy is not null)
            {
                StorePosition(partition, part);
            }

            part.Trimmed = default;
        }
    }

    /// <summary>A record in backoff is not read, so it would count against the lock limit after its deletion.</summary>
    private void ForgetDeletedRetries()
    {
        foreach ((PartitionNumber partition, Deliveries part) in _deliveries.Partitions)
        {
            if (part.Failed.NextDue is not null)
            {
                ForgetDeleted(partition, part);
            }
        }
    }

    private FailedDelivery WithBackoff(Deliveries part, FailedDelivery failure)
    {
        if (failure.Kind != FailureKind.Retry)
        {
            return failure;
        }

        return failure with { Backoff = StoredBackoff.Of(_queue.Node.Time.GetUtcNow(), part.Failed.DueOf(failure.Offset) - _queue.Now) };
    }

    /// <summary>
    /// Returns a partition's delivery state, after updating it with the number of the partition's newest segment. If the log was truncated
    /// below the group's progress (<see cref="PartitionMetadata.FindTruncation"/>), skips the update and sets <paramref name="truncation"/>
    /// to the offset to rewind to.
    /// </summary>
    private Deliveries Renew(ClusterMetadata state, PartitionNumber partition, out (Offset End, SegmentNumber Newest)? truncation)
    {
        Deliveries part = _deliveries.Of(partition);
        truncation = null;
        if (state.FindPartition(_queue.IdOf(partition)) is not { } metadata)
        {
            return part;
        }

        // Skip the truncation check at or below the log start offset. A trim can move the group past the end of the segment that it last
        // recorded, which would look like a truncation.
        SegmentNumber last = metadata.Last.Number;
        if (part.Reached > metadata.Start && metadata.FindTruncation(part.Reached, part.Newest) is { } end)
        {
            truncation = (end, last);
        }
        else if (last.Value > part.Newest.Value)
        {
            part.Newest = last;
        }

        return part;
    }
}
