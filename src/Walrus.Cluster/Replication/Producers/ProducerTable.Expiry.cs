namespace Walrus.Cluster.Replication.Producers;

/// <content>The compaction of finished producers, and the expiry of idle ones.</content>
internal sealed partial class ProducerTable
{
    /// <summary>How many finished producers a full table evicts at once, because each eviction scans all of them.</summary>
    private const int FinishedEvictedAtOnce = ProducersPerPartitionMax / 100;

    private readonly FinishedProducers _finished = new();

    /// <summary>The number of producers in their compact form. <see cref="Count"/> includes them.</summary>
    public int FinishedCount => _finished.Count;

    /// <summary>The estimated heap use.</summary>
    public long Bytes => _finished.Bytes + _producers.Values.Sum(static record => (long)record.Bytes);

    /// <summary>Compacts the producers whose last write is a transaction marker below <paramref name="committed"/>.</summary>
    public void Compact(Offset committed)
    {
        ProducerRecord[] finished =
            [.. _producers.Values.Where(record => record.IsFinished && record.Transactions!.LastMarker < committed)];
        _finished.AddRange([.. finished.Select(static record => new FinishedProducer(record.Place!.Value, record))]);
        Array.ForEach(finished, record => Forget(record.Place!));
        _producers.TrimExcess(2 * _producers.Count);
        _unstable.TrimExcess();
    }

    /// <summary>
    /// Compacts the table and removes idle producers. A partial table removes only finished producers that no earlier segment knows,
    /// because its other entries override older state.
    /// </summary>
    public void RemoveIdle(Offset committed, TimeSpan now, ProducerRetention retention)
    {
        if (Count == 0)
        {
            return;
        }

        if (!IsPartial)
        {
            // A transaction with an uncommitted marker still holds back the last stable offset.
            IEnumerable<ProducerRecord> idle = Idle(now).Where(record => !(record.Transactions?.LastMarker >= committed));
            int excess = _producers.Values.Count(static record => !record.IsFinished) - retention.Kept;
            Array.ForEach([.. idle.Take(excess)], record => Forget(record.Place!));
        }

        Compact(committed);
        _ = _finished.RemoveOldest(_finished.Count - retention.Kept, old => retention.HasExpired(old, now) && MayForget(old));
    }

    /// <summary>Counts the producers that a complete table would remove.</summary>
    public int CountExpired(TimeSpan now, ProducerRetention retention) => Math.Max(0, Idle(now).Count() - retention.Kept)
        + Math.Max(0, _finished.All.Count(producer => retention.HasExpired(producer, now)) - retention.Kept);

    /// <summary>Corrects the idle time of a producer whose last write is the marker at <paramref name="marker"/>.</summary>
    public void SetFinishTime(ProducerId id, Offset marker, TimeSpan time)
    {
        if (_producers.GetValueOrDefault(id) is { IsFinished: true } record && record.Transactions!.LastMarker == marker)
        {
            record.Seen = time;
        }
    }

    private IEnumerable<ProducerRecord> Idle(TimeSpan now) => _byLastSeen.Select(id => _producers[id])
        .TakeWhile(record => now - record.Seen >= ProducerLimits.IdleMin)
        .Where(static record => record is { IsUnderWay: false, IsFinished: false } && record.Transactions?.OpenFrom is null);

    private bool MayForget(FinishedProducer producer) => !IsPartial || producer.HasFirstBatch;

    /// <summary>Returns a producer's state for reading, or null.</summary>
    private ProducerRecord? Find(ProducerId id) => _producers.GetValueOrDefault(id) ?? _finished.Find(id)?.Expand();

    /// <summary>Returns a producer's state for changing, or null.</summary>
    private ProducerRecord? Activate(ProducerId id)
    {
        if (_producers.TryGetValue(id, out ProducerRecord? record) || _finished.Find(id) is not { } finished)
        {
            return record;
        }

        _finished.Remove(id);
        return Add(id, finished.Expand());
    }

    /// <summary>Evicts finished producers if the table has more producers than a snapshot can hold.</summary>
    private void EvictFinishedIfFull()
    {
        if (Count > ProducersPerPartitionMax && _finished.Count > 0)
        {
            Displaced += _finished.RemoveOldest(Count - ProducersPerPartitionMax + FinishedEvictedAtOnce, MayForget);
            Displaced += _finished.RemoveOldest(Count - ProducersPerPartitionMax, static _ => true);
        }
    }
}
