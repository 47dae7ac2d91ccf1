using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Replication.Producers;
using Walrus.Testing;

namespace Walrus.Cluster.Tests.Producers;

public sealed class ProducerBudgetTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly ProducerMeter _meter = new(new NodeMeters(new NodeId(1)));

    public void Dispose() => _meter.Dispose();

    [Fact]
    public void NewProducer_AboveTheBudget_IsRejectedUntilOthersAreIdle()
    {
        LeaderSequences leader = Lead(new StateBudget("producers", 12_000, NullLogger.Instance));
        Enumerable.Range(1, 10).ShouldAllBe(producer => Append(leader, producer, false) == SequenceVerdict.Append);

        leader.RemoveIdle(new Offset(100));
        Append(leader, 11).ShouldBe(SequenceVerdict.TooManyProducers);
        Append(leader, 1).ShouldBe(SequenceVerdict.Duplicate);

        _time.Advance(ProducerLimits.IdleMin);
        leader.Budget.SetBytes(leader.RemoveIdle(new Offset(100)));
        Append(leader, 11).ShouldBe(SequenceVerdict.Append);
    }

    [Fact]
    public void IdleProducers_WithFreeMemory_AreRemovedExceptTheNewestAndOpenTransactions()
    {
        LeaderSequences leader = Lead(StateBudget.Unlimited);
        Enumerable.Range(1, 3_000).ShouldAllBe(producer => Append(leader, producer, producer == 5) == SequenceVerdict.Append);

        _time.Advance(TimeSpan.FromDays(30));
        leader.RemoveIdle(new Offset(4_000));

        leader.Count.ShouldBe(ProducerTable.ProducersKeptSilentMax);
        leader.FindStableEnd(new Offset(4_000)).ShouldBe(new Offset(5));
        Append(leader, 3_000).ShouldBe(SequenceVerdict.Duplicate);
    }

    [Fact]
    public void ShortLivedProducers_OnManyPartitions_LeaveRoomForOtherPartitions()
    {
        StateBudget limit = new StateBudgets(384 << 20, NullLogger.Instance).Producers;
        ProducerBudget budget = new(limit);
        for (int added = 0; added < 200_000; added++)
        {
            budget.TryAdd(producers: added / 100);
        }

        limit.Rejections.ShouldBePositive();
        Enumerable.Range(0, 5_000).ShouldAllBe(added => budget.TryAdd(added / 100));
    }

    [Fact]
    public void NewProducer_InAFullPartition_IsRejected() =>
        new ProducerBudget(new StateBudget("producers", long.MaxValue, NullLogger.Instance))
            .TryAdd(ProducerTable.ProducersPerPartitionMax).ShouldBeFalse();

    private LeaderSequences Lead(StateBudget budget) => new(new(), new(_time), _meter, _time) { Budget = new(budget) };

    private static SequenceVerdict Append(LeaderSequences leader, int producer, bool isTransactional = false)
    {
        ProducerBatch batch = new(new(new(producer), new(0), SequenceNumber.First), 1) { IsTransactional = isTransactional };
        SequenceDecision decision =
            leader.Decide(batch, new(Transaction: 1), 0, static _ => { }, out TaskCompletionSource<AppendOutcome>? own, out _);
        if (own is not null)
        {
            leader.Stored(batch, new Offset(producer));
            leader.Finish(batch, own, new AppendOutcome(AppendStatus.Acknowledged, new Offset(producer)));
        }

        return decision.Verdict;
    }
}
