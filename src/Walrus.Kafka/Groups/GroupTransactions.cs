namespace Walrus.Kafka.Groups;

/// <summary>
/// Tracks one group's pending offset commits in open transactions (KIP-447), and the last transaction that each producer has ended.
/// </summary>
internal sealed class GroupTransactions
{
    /// <summary>
    /// When more producers than this are tracked, those that have been idle for longer than the maximum transaction timeout are removed.
    /// </summary>
    private const int IdleProducersMax = 1_024;

    private readonly Dictionary<long, Pending> _pending = [];
    private readonly Dictionary<long, (long Number, TimeSpan At)> _ended = [];
    private int _sweepAt = IdleProducersMax;

    public bool HasPending => _pending.Count > 0;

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
        foreach ((PositionKey key, GroupPosition position) in record.Positions)
        {
            pending.Positions[key] = position;
        }
    }

    /// <summary>
    /// Applies a transaction marker. Returns the offsets that become committed, which are none for an abort. A marker does not affect a
    /// later transaction of the same producer.
    /// </summary>
    public IReadOnlyCollection<KeyValuePair<PositionKey, GroupPosition>> End(TransactionEnded record, TimeSpan now)
    {
        _ended[record.Producer] = (Math.Max(record.Number, _ended.GetValueOrDefault(record.Producer).Number), now);
        if (_ended.Count > _sweepAt)
        {
            foreach ((long producer, (_, TimeSpan at)) in _ended)
            {
                _ = now - at >= Limits.TransactionAbandonedAfter && _ended.Remove(producer);
            }

            _sweepAt = Math.Max(IdleProducersMax, 2 * _ended.Count);
        }

        return _pending.GetValueOrDefault(record.Producer) is { } pending && pending.Number <= record.Number
            && _pending.Remove(record.Producer) && pending.Number == record.Number && record.IsCommit
            ? pending.Positions
            : [];
    }

    /// <summary>Drops a partition's pending transactional offsets, because a later plain commit or deletion overrides them.</summary>
    public void Supersede(PositionKey key)
    {
        foreach (Pending pending in _pending.Values)
        {
            _ = pending.Positions.Remove(key);
        }
    }

    public IEnumerable<GroupRecord> Records(string group) =>
    [
        .. _ended.Select(pair => new TransactionEnded(group, pair.Key, pair.Value.Number, IsCommit: false)),
        .. _pending.SelectMany(pair => pair.Value.Positions.Chunk(KafkaLimits.PositionsInRecordMax)
            .Select(positions => new PositionsStaged(group, pair.Key, pair.Value.Number, positions))),
    ];

    private sealed class Pending(long number)
    {
        public long Number => number;

        public TimeSpan At { get; set; }

        public Dictionary<PositionKey, GroupPosition> Positions { get; } = [];
    }
}
