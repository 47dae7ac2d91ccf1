using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Replication.Producers;
using Walrus.Storage;
using Walrus.Testing;
using static Walrus.Cluster.Tests.Producers.ProducerTableTests;

namespace Walrus.Cluster.Tests.Producers;

public sealed class FinishedProducerTests : IDisposable
{
    private const int CheckpointsPerMinute = 6;

    /// <summary>The producers' share of a 768 MiB heap.</summary>
    private static readonly long NodeLimit = new StateBudgets(384 << 20, NullLogger.Instance).Producers.Limit;

    private readonly ManualTime _time = new();
    private readonly ProducerMeter _meter = new(new NodeMeters(new NodeId(1)));
    private ProducerBudget _budget = new(StateBudget.Unlimited);
    private int _producers;

    public void Dispose() => _meter.Dispose();

    /// <summary>One partition of Flink's topic, with a 64th of the budget.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    public void SixteenSubtasks_On64Partitions_ReachASteadyStateWithinTheBudget(int rolloverMinutes)
    {
        StateBudget limit = new("producers", NodeLimit / 64, NullLogger.Instance);
        TestPartition partition = Lead(limit);
        for (int minute = 1; minute <= 5 * 60; minute++)
        {
            RunMinute(partition, subtasks: 16).ShouldBe(0, $"minute {minute}");
            _budget.Bytes.ShouldBeLessThan(limit.Limit * 6 / 10, "the alert's threshold");
            partition.Index.HasMoreExpiredThan(32).ShouldBeFalse("memory needs no rollover");
            partition.Leader.Count.ShouldBeGreaterThanOrEqualTo(16 * CheckpointsPerMinute * Math.Min(minute, 60));
            if (minute == 200)
            {
                partition.Index.HasManyRemoved.ShouldBe(rolloverMinutes == 0);
                partition.Restart();
            }
            else if (rolloverMinutes > 0 && minute % rolloverMinutes == 0)
            {
                partition.RollOver();
            }
        }

        partition.RollOver();
        partition.Leader.Count.ShouldBeLessThan(5_800);
        partition.Snapshot.Length.ShouldBeLessThan(110_000);
    }

    [Fact]
    public void Job_ThatFillsTheBudget_BlocksOnlyFirstTransactionsOnItsOwnPartitions()
    {
        TestPartition partition = Lead(new StateBudget("producers", NodeLimit / 64, NullLogger.Instance));
        TestPartition other = new(_time, _meter, _budget);
        Enumerable.Range(0, 50).Sum(_ => RunMinute(partition, subtasks: 40)).ShouldBePositive();
        while (partition.Produce(++_producers, transaction: 1) == SequenceVerdict.Append)
        {
            partition.Commit(_producers);
        }

        partition.Produce(++_producers).ShouldBe(SequenceVerdict.Append);
        partition.Produce(++_producers, transaction: 2).ShouldBe(SequenceVerdict.Append);
        Enumerable.Range(0, 20).ShouldAllBe(number => other.Produce(1_000_000 + number, 0, 1, 0) == SequenceVerdict.Append);
    }

    [Fact]
    public void Partition_WithAsManyFinishedProducersAsItTakes_HasRoomForOthers()
    {
        _budget.TryAdd(producers: 0, finished: 90_000, isFirstTransaction: true).ShouldBeFalse();
        _budget.TryAdd(producers: 0, finished: 90_000).ShouldBeTrue();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void CompactProducer_AlsoAfterARestart_RejectsLateRequestsAndContinuesItsSequence(bool restarts)
    {
        TestPartition partition = Lead(StateBudget.Unlimited);
        Enumerable.Range(0, 3).ShouldAllBe(sequence => partition.Produce(1, sequence, 4, 2) == SequenceVerdict.Append);
        partition.Commit(1, transaction: 4, epoch: 2);
        if (restarts)
        {
            partition.Restart();
        }

        partition.RemoveIdle().ShouldBe((restarts ? 1 : 2) * FinishedProducer.Bytes);

        partition.Leader.Describe(onlyOpen: false).ShouldHaveSingleItem().LastSequence.ShouldBe(2);
        partition.Commit(1, transaction: 4, epoch: 2).ShouldBe(SequenceVerdict.Duplicate);
        partition.Produce(1, 3, transaction: 4, epoch: 2).ShouldBe(SequenceVerdict.TransactionEnded);
        partition.Produce(1, 3, transaction: 0, epoch: 2).ShouldBe(SequenceVerdict.Unverified);
        partition.Produce(1, 3, transaction: 5, epoch: 1).ShouldBe(SequenceVerdict.Fenced);
        partition.Produce(1, 2, transaction: 5, epoch: 2).ShouldBe(SequenceVerdict.Duplicate);
        partition.Produce(1, 0, transaction: 5, epoch: 2).ShouldBe(SequenceVerdict.OutOfOrder);
        partition.Produce(1, 3, transaction: 5, epoch: 2).ShouldBe(SequenceVerdict.Append);
        (partition.Leader.Count, partition.Leader.FindStableEnd(partition.End)).ShouldBe((1, new Offset(4)));
    }

    [Theory]
    [InlineData(1, 15)]
    [InlineData(60, 60)]
    [InlineData(24 * 60, 60)]
    public void FinishedProducer_WhenMemoryIsShort_ExpiresAfterTheLongestTimeoutAndThenNeedsVerification(int limitMinutes, int keptMinutes)
    {
        _budget = new(new StateBudget("producers", 0, NullLogger.Instance)) { TransactionTimeoutMax = TimeSpan.FromMinutes(limitMinutes) };
        TestPartition partition = new(_time, _meter, _budget);
        partition.Produce(1, transaction: 1);
        partition.Commit(1);
        partition.Produce(2, transaction: 1);

        _time.Advance(TimeSpan.FromMinutes(keptMinutes));
        partition.RemoveIdle();
        partition.Leader.Count.ShouldBe(2);
        _time.Advance(TimeSpan.FromSeconds(1));
        partition.RemoveIdle();

        partition.Leader.Describe(onlyOpen: false).ShouldHaveSingleItem().OpenFrom.ShouldBe(new Offset(2));
        partition.Produce(1, transaction: 0).ShouldBe(SequenceVerdict.Unverified);
    }

    [Fact]
    public void Marker_OfATransactionFromAnEarlierSegment_StaysInTheIndex()
    {
        TestPartition partition = Lead(new StateBudget("producers", 0, NullLogger.Instance));
        partition.Produce(1, transaction: 1);
        partition.RollOver();
        partition.Produce(1, sequence: 1, transaction: 1);
        partition.Commit(1);

        _time.Advance(TimeSpan.FromDays(1));
        partition.RemoveIdle();
        partition.Index.HasMoreExpiredThan(0).ShouldBeTrue();
        partition.RollOver();

        partition.Leader.FindStableEnd(partition.End).ShouldBe(partition.End);
    }

    [Fact]
    public void FinishedProducers_InAnyOrderOfTheirIds_StayCompactThroughDecodingAndMerging()
    {
        int[] producers = [.. Enumerable.Range(1, 500)];
        new System.Random(1).Shuffle(producers);
        ProducerTable merged = new();
        foreach (int[] some in producers.Chunk(70))
        {
            ProducerTable part = new();
            Array.ForEach(some, id => part.Stored(ProducerBatch.Of(new TransactionMarker(new(id), default, 1, true)), new(id), default));
            merged.Merge(ProducerTableCodec.Decode(TableWriter.Encode(part, FormatLevel.Three, default), default)!);
        }

        merged.FinishedCount.ShouldBe(500);
        merged.All.Select(static pair => pair.Value.Transactions!.LastMarker!.Value.Value).ShouldBe(Enumerable.Sequence(1L, 500L, 1L));
    }

    [Fact]
    public void Marker_ThatIsNotCommitted_IsNeitherCompactedNorExpired()
    {
        ProducerTable table = new();
        table.Stored(new(Stamp(1, 0), 1) { IsTransactional = true }, Offset.Zero, default);
        table.Stored(ProducerBatch.Of(new TransactionMarker(new(1), default, 1, IsCommit: true)), new Offset(1), default);

        table.RemoveIdle(committed: new Offset(1), TimeSpan.FromDays(1), new ProducerRetention(0, TimeSpan.Zero));
        table.Cut(new Offset(1));

        table.FindStableEnd(new Offset(1)).ShouldBe(Offset.Zero);
    }

    [Fact]
    public void Table_WithMoreFinishedProducersThanASnapshotHolds_EvictsTheOldest()
    {
        ProducerTable table = new();
        table.Stored(new(Stamp(1, 0), 1), Offset.Zero, default);
        for (int producer = 2; producer <= ProducerTable.ProducersPerPartitionMax + 1; producer++)
        {
            table.Stored(ProducerBatch.Of(new TransactionMarker(new(producer), default, 1, true)), new(producer), new(producer * 1_000L));
            if (producer == ProducerTable.ProducersPerPartitionMax)
            {
                table.Compact(new Offset(producer + 1));
            }
        }

        (table.Count + table.Displaced).ShouldBe(ProducerTable.ProducersPerPartitionMax + 1);
        ((int[])[1, 2, 5_000]).Select(producer => table.Contains(new(producer))).ShouldBe([true, false, true]);
    }

    private TestPartition Lead(StateBudget budget) => new(_time, _meter, _budget = new ProducerBudget(budget));

    /// <summary>Runs a job with a new transactional ID for each subtask and checkpoint. Returns how many producers were rejected.</summary>
    private int RunMinute(TestPartition partition, int subtasks)
    {
        int rejected = 0;
        for (int checkpoint = 0; checkpoint < CheckpointsPerMinute; checkpoint++)
        {
            int[] open = [.. Enumerable.Range(_producers + 1, subtasks)
                .Where(producer => partition.Produce(producer, transaction: 1) == SequenceVerdict.Append)];
            (_producers, rejected) = (_producers + subtasks, rejected + subtasks - open.Length);
            _time.Advance(TimeSpan.FromMinutes(1) / CheckpointsPerMinute);
            Array.ForEach(open, producer => partition.Commit(producer));
        }

        _budget.SetBytes(partition.RemoveIdle());
        return rejected;
    }
}
