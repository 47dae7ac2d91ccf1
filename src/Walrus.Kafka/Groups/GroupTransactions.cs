namespace Walrus.Kafka.Groups;

/// <summary>
/// Tracks one group's pending offset commits in open transactions (KIP-447), and the last transaction that each producer has ended.
/// </summary>
internal sealed class GroupTransactions
{
    private readonly Dictionary<long, Pending> _pending = [];
    private readonly Dictionary<long, (long Number, TimeSpan At)> _ended = [];

    /// <summary>Numbers the staged records in log order.</summary>
    private long _sequence;

    public bool HasPending => _pending.Count > 0;

    /// <summary>The estimated heap use of the pending offsets.</summary>
    public long PendingBytes => _pending.Values.Sum(static pending => pending.Bytes);

    public long Bytes => PendingBytes + ((long)GroupMemory.ItemBytes * (_ended.Count + (4 * _pending.Count)));

    public bool Knows(long producer) => _pending.ContainsKey(producer) || _ended.ContainsKey(producer);

    public bool HasEnded(long producer, long number) => number <= _ended.GetValueOrDefault(producer).Number;

    public IEnumerable<PositionKey> PendingKeys => _pending.Values.SelectMany(static pending => pending.Positions.Keys).Distinct();

    /// <summary>Returns the open transactions whose last TxnOffsetCommit was at or before <paramref name="time"/>.</summary>
    public IEnumerable<(long Producer, long Number)> PendingSince(TimeSpan time) =>
        _pending.Where(pair => pair.Value.At <= time).Select(static pair => (pair.Key, pair.Value.Number));

    public void Stage(PositionsStaged record, TimeSpan now)
    {
        if (_pending.GetValueOrDefault(record.Producer) is not { } pending || pending.Number != record.Number)
        {
            _pending[record.Producer] = pending = new Pending(record.Number);
        }

        pending.At = now;
        _sequence++;
        foreach ((PositionKey key, GroupPosition position) in record.Positions)
        {
            pending.Remove(key);
            pending.Positions[key] = (position, _sequence);
            pending.Bytes += GroupMemory.Of(position);
        }
    }

    /// <summary>
    /// Applies a transaction marker. Returns the offsets that become committed, which are none for an abort. A marker does not affect a
    /// later transaction of the same producer.
    /// </summary>
    public IReadOnlyCollection<KeyValuePair<PositionKey, GroupPosition>> End(TransactionEnded record, TimeSpan now)
    {
        _ended[record.Producer] = (Math.Max(record.Number, _ended.GetValueOrDefault(record.Producer).Number), now);
        if (_pending.GetValueOrDefault(record.Producer) is not { } pending || pending.Number > record.Number)
        {
            return [];
        }

        _pending.Remove(record.Producer);
        if (pending.Number != record.Number || !record.IsCommit)
        {
            return [];
        }

        // As in Kafka, the offset that was sent last wins, whatever the order of the commits.
        foreach ((PositionKey key, (_, long sequence)) in pending.Positions)
        {
            Supersede(key, sequence);
        }

        return [.. pending.Positions.Select(static staged => KeyValuePair.Create(staged.Key, staged.Value.Position))];
    }

    /// <summary>Drops a partition's pending offsets that were staged before a commit or deletion, which overrides them.</summary>
    public void Supersede(PositionKey key, long sequence = long.MaxValue)
    {
        foreach (Pending pending in _pending.Values)
        {
            if (pending.Positions.TryGetValue(key, out (GroupPosition, long Sequence) staged) && staged.Sequence < sequence)
            {
                pending.Remove(key);
            }
        }
    }

    /// <summary>Removes the producers whose last marker is so old that no offset commit of its transaction is in flight.</summary>
    public void RemoveIdleProducers(TimeSpan now)
    {
        foreach ((long producer, (_, TimeSpan at)) in _ended)
        {
            if (now - at >= ProducerLimits.TransactionAbandonedAfter)
            {
                _ended.Remove(producer);
            }
        }

        _ended.TrimExcess(2 * _ended.Count);
    }

    /// <summary>Returns records that reproduce this state, including the order in which the offsets were staged.</summary>
    public IEnumerable<GroupRecord> Records(string name) =>
    [
        .. _ended.Select(pair => new TransactionEnded(name, pair.Key, pair.Value.Number, IsCommit: false)),
        .. from pair in _pending
           from staged in pair.Value.Positions.GroupBy(
               static item => item.Value.Sequence, static item => KeyValuePair.Create(item.Key, item.Value.Position))
           orderby staged.Key
           from positions in staged.Chunk(KafkaLimits.PositionsInRecordMax)
           select new PositionsStaged(name, pair.Key, pair.Value.Number, positions),
    ];

    private sealed class Pending(long number)
    {
        public long Number => number;

        public TimeSpan At { get; set; }

        public Dictionary<PositionKey, (GroupPosition Position, long Sequence)> Positions { get; } = [];

        public long Bytes { get; set; }

        public void Remove(PositionKey key)
        {
            if (Positions.Remove(key, out (GroupPosition Position, long) staged))
            {
                Bytes -= GroupMemory.Of(staged.Position);
            }
        }
    }
}
