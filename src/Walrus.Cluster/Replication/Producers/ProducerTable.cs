using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication.Producers;

/// <summary>
/// A partition's idempotent producer state (KIP-98, KIP-360). Accepts the next batch in sequence and detects recent duplicates. Stored
/// batches may be replayed repeatedly and in any order. The number of producers is limited, and idle times use a monotonic clock. Not
/// thread-safe.
/// </summary>
internal sealed partial class ProducerTable
{
    /// <summary>Maximum producers tracked per partition, at 300 to 600 bytes each. Further producers are rejected.</summary>
    public const int ProducersPerPartitionMax = 100_000;

    /// <summary>How many producers a partition remembers however long they have been idle.</summary>
    public const int ProducersKeptSilentMax = 1_024;

    // Evicting two idle producers per new producer shrinks the table gradually, without latency spikes.
    private const int EvictionsPerInsertMax = 2;

    private readonly Dictionary<ProducerId, ProducerRecord> _producers = [];
    private readonly LinkedList<ProducerId> _byLastSeen = [];

    public ProducerTable()
    {
    }

    /// <summary>Takes ownership of at most <see cref="ProducersPerPartitionMax"/> distinct producers.</summary>
    public ProducerTable(IReadOnlyCollection<KeyValuePair<ProducerId, ProducerRecord>> producers, List<FinishedProducer>? finished = null)
    {
        _finished.AddRange(finished ?? []);
        _producers.EnsureCapacity(producers.Count);
        foreach ((ProducerId id, ProducerRecord record) in producers)
        {
            TrackIfOpen(Add(id, record));
        }

        SortByLastSeen();
    }

    public int Count => _producers.Count + _finished.Count;

    /// <summary>
    /// The number of producers that were evicted because the table was full, before they had been idle for
    /// <see cref="ProducerLimits.IdleMin"/>.
    /// </summary>
    public int Displaced { get; private set; }

    /// <summary>All producers in the order of their IDs, for reading.</summary>
    public IEnumerable<KeyValuePair<ProducerId, ProducerRecord>> All =>
        from id in _producers.Keys.Concat(_finished.All.Select(static finished => finished.Id)).Order()
        select KeyValuePair.Create(id, Find(id)!);

    public bool Contains(ProducerId id) => _producers.ContainsKey(id) || _finished.Find(id) is not null;

    /// <summary>
    /// Validates a batch's epoch and sequence. An accepted batch is in flight until <see cref="Stored"/> or <see cref="Failed"/>. A new
    /// producer or epoch must start at sequence 0, but <paramref name="takesUnknown"/> lets an unknown producer start anywhere.
    /// </summary>
    public SequenceDecision Decide(
        in ProducerStamp stamp, int count, TimeSpan now, bool takesUnknown = false, DuplicateRule rule = DuplicateRule.StoredRange)
    {
        ProducerRecord? record = Activate(stamp.Id);
        if (record is null || stamp.Epoch > record.Epoch)
        {
            bool acceptsAnySequence = record is null && takesUnknown;
            if (stamp.First != SequenceNumber.First && !acceptsAnySequence)
            {
                return record is null
                    ? new SequenceDecision(SequenceVerdict.UnknownProducer)
                    : new SequenceDecision(SequenceVerdict.OutOfOrder) { Expected = SequenceNumber.First };
            }

            if (record is null)
            {
                record = Add(stamp.Id, new ProducerRecord(stamp.Epoch, now) { Next = stamp.First });
                MakeRoom(now, record);
            }
            else
            {
                record.Begin(stamp.Epoch);
            }
        }

        if (stamp.Epoch < record.Epoch)
        {
            return new SequenceDecision(SequenceVerdict.Fenced) { Epoch = record.Epoch };
        }

        // Check for a duplicate first, so that a stored batch is never appended again.
        if (record.Find(stamp.First, count, rule) is { } at)
        {
            return new SequenceDecision(SequenceVerdict.Duplicate) { Offset = at };
        }

        if (stamp.First == record.Next)
        {
            Heard(record, now);
            record.Start(stamp.First, count);
            return new SequenceDecision(SequenceVerdict.Append);
        }

        return record.IsBatchInFlight(stamp.First, count)
            ? new SequenceDecision(SequenceVerdict.UnderWay)
            : new SequenceDecision(SequenceVerdict.OutOfOrder) { Expected = record.Next };
    }

    /// <summary>Records a stored batch, including replicated batches. Idempotent and independent of order.</summary>
    public void Stored(in ProducerBatch batch, Offset offset, TimeSpan now)
    {
        if (batch.Marker is { } marker)
        {
            StoredMarker(marker, offset, now);
            return;
        }

        ProducerRecord record = Touch(batch.Stamp.Id, batch.Stamp.Epoch, now);
        SequenceRun stored = new(batch.Stamp.First, batch.Count, offset);
        record.Add(batch.Stamp.Epoch, stored);
        record.AddBounds(batch.Stamp.Epoch, stored);
        record.HasFirstBatch |= batch.Stamp.Epoch.Value == 0 && batch.Stamp.First == SequenceNumber.First;
        if (batch.IsTransactional)
        {
            (record.Transactions ??= new()).AddBatch(offset);
            _ = _unstable.Add(record);
        }
    }

    /// <summary>Rolls back a batch whose append failed.</summary>
    public void Failed(in ProducerStamp stamp, int count)
    {
        if (_producers.TryGetValue(stamp.Id, out ProducerRecord? record) && record.Epoch == stamp.Epoch)
        {
            record.Fail(stamp.First, count);
        }
    }

    /// <summary>Discards the batches at or after <paramref name="end"/>. None may be committed, and no batch in flight.</summary>
    public void Cut(Offset end)
    {
        foreach (ProducerRecord record in _producers.Values)
        {
            record.Cut(end);
            TrackIfOpen(record);
        }
    }

    /// <summary>Merges another table of the same log. No batch may be in flight.</summary>
    public void Merge(ProducerTable other)
    {
        // Finished producers stay compact unless both tables have them, because hundreds of partitions can recover at once.
        List<FinishedProducer> added = [.. other._finished.All.Where(finished => !Contains(finished.Id))];
        IEnumerable<KeyValuePair<ProducerId, ProducerRecord>> shared =
            from finished in other._finished.All where Contains(finished.Id) select KeyValuePair.Create(finished.Id, finished.Expand());
        foreach ((ProducerId id, ProducerRecord theirs) in other._producers.Concat(shared))
        {
            ProducerRecord own =
                Activate(id) ?? Add(id, new ProducerRecord(theirs.Epoch, theirs.Seen, theirs.Runs.Count) { Next = theirs.Next });
            own.Merge(theirs);
            TrackIfOpen(own);
        }

        _finished.AddRange(added);
        SortByLastSeen();
        EvictFinishedIfFull();
        while (_producers.Count > ProducersPerPartitionMax)
        {
            Forget(FindEvictable() ?? _byLastSeen.First!);
            Displaced++;
        }
    }

    private ProducerRecord Touch(ProducerId id, ProducerEpoch epoch, TimeSpan now)
    {
        if (Activate(id) is not { } record)
        {
            record = Add(id, new ProducerRecord(epoch, now));
            MakeRoom(now, record);
        }

        Heard(record, now);
        return record;
    }

    private ProducerRecord Add(ProducerId id, ProducerRecord record)
    {
        record.Place = _byLastSeen.AddLast(id);
        _producers.Add(id, record);
        return record;
    }

    /// <summary>Marks a producer as most recently used.</summary>
    private void Heard(ProducerRecord record, TimeSpan now)
    {
        record.Seen = now > record.Seen ? now : record.Seen;
        if (record.Place != _byLastSeen.Last)
        {
            _byLastSeen.Remove(record.Place!);
            _byLastSeen.AddLast(record.Place!);
        }
    }

    private void SortByLastSeen()
    {
        if (_producers.Count < 2)
        {
            return;
        }

        (ProducerRecord Record, ProducerId Id)[] all = [.. _producers.Select(static pair => (pair.Value, pair.Key))];
        Array.Sort(
            all,
            static (left, right) => left.Record.Seen != right.Record.Seen
                ? left.Record.Seen.CompareTo(right.Record.Seen)
                : left.Id.CompareTo(right.Id));
        _byLastSeen.Clear();
        foreach ((ProducerRecord record, ProducerId _) in all)
        {
            _byLastSeen.AddLast(record.Place!);
        }
    }

    /// <summary>Evicts a few expired producers, or the least recently used producer if the table is full.</summary>
    private void MakeRoom(TimeSpan now, ProducerRecord newest)
    {
        EvictFinishedIfFull();
        for (int gone = 0; gone < EvictionsPerInsertMax && _producers.Count > ProducersKeptSilentMax; gone++)
        {
            LinkedListNode<ProducerId>? oldest = FindEvictable();
            if (oldest is null || oldest == newest.Place)
            {
                return;
            }

            bool isSilent = now - _producers[oldest.Value].Seen >= ProducerLimits.IdleMin;
            bool isNeeded = !isSilent || _producers[oldest.Value].Transactions is not null;
            if (isNeeded && _producers.Count <= ProducersPerPartitionMax)
            {
                return;
            }

            Forget(oldest);
            Displaced += isSilent ? 0 : 1;
        }
    }

    /// <summary>Returns the least recently used producer that has neither a batch in flight nor an open transaction.</summary>
    private LinkedListNode<ProducerId>? FindEvictable()
    {
        LinkedListNode<ProducerId>? oldest = _byLastSeen.First;
        while (oldest is not null && _producers[oldest.Value] is { IsUnderWay: true } or { Transactions.OpenFrom: not null })
        {
            oldest = oldest.Next;
        }

        return oldest;
    }

    private void Forget(LinkedListNode<ProducerId> producer)
    {
        if (_producers.Remove(producer.Value, out ProducerRecord? record))
        {
            _ = _unstable.Remove(record);
        }

        _byLastSeen.Remove(producer);
    }
}

/// <summary>
/// The current time on two clocks. <paramref name="Elapsed"/> is monotonic, local to this process, and decides when idle producers expire.
/// <paramref name="Wall"/> is UTC, needed only to write producer state in the oldest storage format.
/// </summary>
internal readonly record struct ProducerClock(TimeSpan Elapsed, EntryTimestamp Wall)
{
    public static ProducerClock Now(TimeProvider time) => new(ElapsedOf(time), EntryTimestamp.From(time.GetUtcNow()));

    /// <summary>Reads the monotonic clock.</summary>
    public static TimeSpan ElapsedOf(TimeProvider time) => time.GetElapsedTime(0);
}
