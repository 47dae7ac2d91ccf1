namespace Walrus.Cluster.Producers;

/// <summary>
/// What a partition remembers of its producers, and what it decides by that, pure (KIP-98; KIP-360 for producers that are not known): a producer's batch is
/// appended when it comes next, and recognised when it is one of the last that it appended. A function of the batches in the log, in whatever order and however
/// often they are told. Bounded in producers and in what is remembered of each. Times are those of a clock that never steps
/// (<see cref="ProducerClock.Elapsed"/>). Not thread-safe.
/// </summary>
internal sealed class ProducerTable
{
    // Silent producers that go for each new one: two let a crowd that has left melt away, without a pause for any batch.
    private const int MeltingMax = 2;

    private readonly Dictionary<ProducerId, ProducerRecord> _producers = [];
    private readonly LinkedList<ProducerId> _bySilence = [];

    /// <summary>Remembers nothing.</summary>
    public ProducerTable()
    {
    }

    /// <summary>
    /// Has <paramref name="producers"/>, which belong to it from now on: at most <see cref="Limits.ProducersPerPartitionMax"/>, none of them twice.
    /// </summary>
    public ProducerTable(IReadOnlyCollection<KeyValuePair<ProducerId, ProducerRecord>> producers)
    {
        _producers.EnsureCapacity(producers.Count);
        foreach ((ProducerId id, ProducerRecord record) in producers)
        {
            _ = Add(id, record);
        }

        SortBySilence();
    }

    /// <summary>Producers that are remembered.</summary>
    public int Count => _producers.Count;

    /// <summary>Producers that were forgotten although they had not been silent for <see cref="Limits.ProducerIdleMin"/>: there were too many.</summary>
    public int Displaced { get; private set; }

    /// <summary>All of them. No order.</summary>
    public IEnumerable<KeyValuePair<ProducerId, ProducerRecord>> All => _producers;

    /// <summary>
    /// Decides on a batch of <paramref name="count"/> entries. One that is to be appended is on its way from now on: <see cref="Stored"/> or
    /// <see cref="Failed"/> follows. A producer that is not known, or not in that epoch, has to begin with number 0: it cannot be told any more what became of
    /// what it sent before. With <paramref name="takesUnknown"/> one that is not known goes on with any number.
    /// </summary>
    public SequenceDecision Decide(in ProducerStamp stamp, int count, TimeSpan now, bool takesUnknown = false)
    {
        ProducerRecord? record = _producers.GetValueOrDefault(stamp.Id);
        if (record is null || stamp.Epoch > record.Epoch)
        {
            bool goesOn = record is null && takesUnknown;
            if (stamp.First != SequenceNumber.First && !goesOn)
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

        // Before what comes next: what is in the log is never stored again, whatever number is expected.
        if (record.Find(stamp.First, count) is { } at)
        {
            return new SequenceDecision(SequenceVerdict.Duplicate) { Offset = at };
        }

        if (stamp.First == record.Next)
        {
            Heard(record, now);
            record.Start(stamp.First, count);
            return new SequenceDecision(SequenceVerdict.Append);
        }

        return record.IsOnItsWay(stamp.First, count)
            ? new SequenceDecision(SequenceVerdict.UnderWay)
            : new SequenceDecision(SequenceVerdict.OutOfOrder) { Expected = record.Next };
    }

    /// <summary>A batch is in the log. In any order, and more than once; also one that was not decided on here.</summary>
    public void Stored(in ProducerStamp stamp, int count, Offset offset, TimeSpan now)
    {
        if (!_producers.TryGetValue(stamp.Id, out ProducerRecord? record))
        {
            record = Add(stamp.Id, new ProducerRecord(stamp.Epoch, now));
            MakeRoom(now, record);
        }

        Heard(record, now);
        record.Add(stamp.Epoch, new SequenceRun(stamp.First, count, offset));
    }

    /// <summary>A batch did not get into the log.</summary>
    public void Failed(in ProducerStamp stamp, int count)
    {
        if (_producers.TryGetValue(stamp.Id, out ProducerRecord? record) && record.Epoch == stamp.Epoch)
        {
            record.Fail(stamp.First, count);
        }
    }

    /// <summary>The log ends at <paramref name="end"/>: what lies beyond never was. Nothing may be on its way.</summary>
    public void Cut(Offset end)
    {
        foreach (ProducerRecord record in _producers.Values)
        {
            record.Cut(end);
        }
    }

    /// <summary>Takes over what <paramref name="other"/> knows of the same log. Nothing may be on its way.</summary>
    public void Merge(ProducerTable other)
    {
        foreach ((ProducerId id, ProducerRecord theirs) in other._producers)
        {
            if (!_producers.TryGetValue(id, out ProducerRecord? own))
            {
                own = Add(id, new ProducerRecord(theirs.Epoch, theirs.Seen, theirs.Runs.Count) { Next = theirs.Next });
            }

            own.Merge(theirs);
        }

        SortBySilence();
        while (_producers.Count > Limits.ProducersPerPartitionMax)
        {
            Forget(_bySilence.First!);
            Displaced++;
        }
    }

    private ProducerRecord Add(ProducerId id, ProducerRecord record)
    {
        record.Place = _bySilence.AddLast(id);
        _producers.Add(id, record);
        return record;
    }

    /// <summary>A producer has sent something: it is the last to be forgotten.</summary>
    private void Heard(ProducerRecord record, TimeSpan now)
    {
        record.Seen = now > record.Seen ? now : record.Seen;
        if (record.Place != _bySilence.Last)
        {
            _bySilence.Remove(record.Place!);
            _bySilence.AddLast(record.Place!);
        }
    }

    private void SortBySilence()
    {
        (ProducerRecord Record, ProducerId Id)[] all = [.. _producers.Select(static pair => (pair.Value, pair.Key))];
        Array.Sort(all, static (left, right) => left.Record.Seen != right.Record.Seen ? left.Record.Seen.CompareTo(right.Record.Seen) : left.Id.CompareTo(right.Id));
        _bySilence.Clear();
        foreach ((ProducerRecord record, ProducerId _) in all)
        {
            _bySilence.AddLast(record.Place!);
        }
    }

    /// <summary>
    /// After a producer has come: forgets those that have been silent long enough, a few at a time, and the one that has been silent longest when there are too
    /// many.
    /// </summary>
    private void MakeRoom(TimeSpan now, ProducerRecord newest)
    {
        for (int gone = 0; gone < MeltingMax && _producers.Count > Limits.ProducersKeptSilentMax; gone++)
        {
            LinkedListNode<ProducerId>? oldest = _bySilence.First;
            while (oldest is not null && _producers[oldest.Value].IsUnderWay)
            {
                oldest = oldest.Next; // What becomes of its batch is not known yet.
            }

            if (oldest is null || oldest == newest.Place)
            {
                return;
            }

            bool isSilent = now - _producers[oldest.Value].Seen >= Limits.ProducerIdleMin;
            if (!isSilent && _producers.Count <= Limits.ProducersPerPartitionMax)
            {
                return;
            }

            Forget(oldest);
            Displaced += isSilent ? 0 : 1;
        }
    }

    private void Forget(LinkedListNode<ProducerId> producer)
    {
        _ = _producers.Remove(producer.Value);
        _bySilence.Remove(producer);
    }
}

/// <summary>A moment as a node's clocks have it.</summary>
/// <param name="Elapsed">By the clock that never steps: what decides. It means nothing to other nodes, nor after a restart.</param>
/// <param name="Wall">By the wall clock: only for the format of level 0, which has times of day in it.</param>
internal readonly record struct ProducerClock(TimeSpan Elapsed, EntryTimestamp Wall)
{
    /// <summary>Both clocks, now.</summary>
    public static ProducerClock Now(TimeProvider time) => new(ElapsedOf(time), EntryTimestamp.From(time.GetUtcNow()));

    /// <summary>The clock that never steps, now.</summary>
    public static TimeSpan ElapsedOf(TimeProvider time) => time.GetElapsedTime(0);
}
