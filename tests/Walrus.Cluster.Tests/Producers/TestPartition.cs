using Walrus.Cluster.Replication.Producers;
using Walrus.Storage;
using Walrus.Testing;

namespace Walrus.Cluster.Tests.Producers;

/// <summary>A partition's producer state on its leader, maintained as a node does it. Every write commits at once.</summary>
internal sealed class TestPartition
{
    private readonly ManualTime _time;
    private readonly ProducerMeter _meter;
    private readonly ProducerBudget _budget;

    /// <summary>The open segment's batches.</summary>
    private readonly List<(ProducerBatch Batch, Offset Offset, EntryTimestamp Written)> _segment = [];

    public TestPartition(ManualTime time, ProducerMeter meter, ProducerBudget budget)
    {
        (_time, _meter, _budget, Index) = (time, meter, budget, new ReplicaProducers(time));
        Snapshot = ProducerTableCodec.Encode(new ProducerTable(), default);
        Leader = new LeaderSequences(new ProducerTable(), Index, meter, time) { Budget = budget };
    }

    public LeaderSequences Leader { get; private set; }

    public ReplicaProducers Index { get; private set; }

    public byte[] Snapshot { get; private set; }

    public Offset End { get; private set; }

    private TimeSpan SnapshotAt { get; set; }

    public SequenceVerdict Produce(int producer, int sequence = 0, long? transaction = null, int epoch = 0) => Append(
        new(ProducerTableTests.Stamp(producer, sequence, epoch), Count: 1) { IsTransactional = transaction is not null }, transaction ?? 0);

    public SequenceVerdict Commit(int producer, long transaction = 1, int epoch = 0) =>
        Append(ProducerBatch.Of(new TransactionMarker(new(producer), new((short)epoch), transaction, IsCommit: true)), 0);

    /// <summary>Returns the estimated heap use that remains.</summary>
    public long RemoveIdle() => Index.RemoveIdle(End, _budget.Retention) + Leader.RemoveIdle(End);

    /// <summary>Scans the open segment, and recovers from the stored snapshot.</summary>
    public void Restart()
    {
        (Index, SnapshotAt) = (new ReplicaProducers(_time), ProducerClock.ElapsedOf(_time));
        _segment.ForEach(stored => Index.Add(stored.Batch, stored.Offset, stored.Written));
        _ = Index.RemoveIdle(End);
        RollOver();
    }

    public void RollOver()
    {
        ProducerClock now = ProducerClock.Now(_time);
        ProducerTable table = ProducerTableCodec.Decode(Snapshot, SnapshotAt).ShouldNotBeNull();
        Index.AddTo(table, End);
        table.RemoveIdle(End, now.Elapsed, _budget.Retention);
        (Snapshot, SnapshotAt, Index) = (ProducerTableCodec.Encode(table, now), now.Elapsed, new(_time));
        Leader = new LeaderSequences(table, Index, _meter, _time) { Budget = _budget };
        _segment.Clear();
    }

    private SequenceVerdict Append(ProducerBatch batch, long transaction)
    {
        SequenceContext context = new(TakesUnknown: true, transaction, End, DuplicateRule.RecentBatch);
        SequenceDecision decision = Leader.Decide(batch, context, 0, static _ => { }, out TaskCompletionSource<AppendOutcome>? own, out _);
        if (own is not null)
        {
            Leader.Stored(batch, End);
            Leader.Finish(batch, own, new AppendOutcome(AppendStatus.Acknowledged, End));
            _segment.Add((batch, End, EntryTimestamp.From(_time.GetUtcNow())));
            End += 1;
        }

        return decision.Verdict;
    }
}
