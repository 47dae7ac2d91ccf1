namespace Walrus.Cluster;

/// <content>Notices and reports the unfinished records that retention, DeleteRecords or compaction removes.</content>
internal sealed partial class ActiveQueue
{
    private readonly Dictionary<PartitionNumber, CompactionState> _compactionsSeen = [];

    /// <summary>Moves a new queue to the log start offsets, so that earlier deletions do not count as its losses.</summary>
    private void StartAtLogStart()
    {
        TrimAll();
        foreach ((PartitionNumber partition, Deliveries part) in _deliveries.Partitions)
        {
            if (part.Trimmed.Count > 0 && _deliveries.Policy is not null)
            {
                StorePosition(partition, part);
            }

            part.Trimmed = default;
        }
    }

    /// <summary>Call every few seconds. The caller must hold the lock.</summary>
    private void ReportRemovals()
    {
        Configure();
        if (_isClosed || !_deliveries.IsCreated || _owner.Context.View.State.FindTopic(_key.Topic) is not { } topic)
        {
            return;
        }

        TrimAll();
        foreach ((PartitionNumber partition, Deliveries part) in _deliveries.Partitions)
        {
            if (_deliveries.Policy is not null && part.Trimmed.Count + part.Skipped.Count > 0)
            {
                ReportRemovals(topic, partition, part);
                StorePosition(partition, part);
            }

            part.Trimmed = default;
            part.Skipped = default;
        }
    }

    private void ReportRemovals(TopicMetadata topic, PartitionNumber partition, Deliveries part)
    {
        CoordinatorContext context = _owner.Context;
        if (part.Trimmed.Count > 0)
        {
            context.Losses.AddDeleted(new QueueLoss(_key, part.Trimmed.Count, context.Time.GetUtcNow()));
            context.Log.RecordsDeleted(_key.Name, topic.Name, partition, part.Trimmed);
        }

        if (part.Skipped.Count > 0 && topic.Configuration.Extra.IsCompacted)
        {
            context.Losses.AddCompacted(part.Skipped.Count);
            context.Log.RecordsCompacted(_key.Name, topic.Name, partition, part.Skipped);
        }
    }

    private void TrimAll()
    {
        if (_deliveries.Policy is null || _owner.Context.View.State.FindTopic(_key.Topic) is not { } topic)
        {
            return;
        }

        for (int number = 0; number < topic.Partitions.Length; number++)
        {
            if (topic.Partitions[number].Start > Offset.Zero)
            {
                ForgetDeleted(new PartitionNumber(number), _deliveries.Of(new PartitionNumber(number)));
            }
        }
    }

    /// <summary>Keeps the next coordinator from counting the same offsets again, or from counting a skipped marker as a record.</summary>
    private void StorePosition(PartitionNumber partition, Deliveries part)
    {
        // The stored position would end the pending dead letters below it. Their acknowledgement stores it instead.
        SegmentNumber newest = Renew(_owner.Context.View.State, partition, out var truncation).Newest;
        if (part.Failed.Dead.Count == 0 && truncation is null)
        {
            AckedPart position = new(partition, part.Acked.Position, [], newest);
            _moves.Write(new QueueAcknowledged(_owner.Segment, _key, [position]), null, QueueRpcResponse.Done);
        }
    }

    /// <summary>A record in backoff is not read, so it would block its key after compaction has removed it.</summary>
    private async Task ForgetCompactedRetriesAsync(QueueSearch search, PartitionNumber partition)
    {
        CompactionState? compaction = search.Began.FindPartition(new PartitionId(_key.Topic, partition))?.Compaction;
        if (compaction?.Last is null || compaction == _compactionsSeen.GetValueOrDefault(partition))
        {
            return;
        }

        Offset[] blocking;
        lock (_gate)
        {
            Deliveries part = _deliveries.Of(partition);
            blocking = [.. part.Failed.Delayed.Where(at => part.Order?.IsFirst(at) == true).Order()];
            _rereads.Forget(partition);
        }

        foreach (Offset at in blocking)
        {
            _ = await LookAsync(search, partition, at, ReadPurpose.Verify);
            search.CompactBuffers();
            if (search.Problem is not null)
            {
                return;
            }
        }

        _compactionsSeen[partition] = compaction;
    }
}
