using Walrus.Cluster.Replication.Producers;
using static Walrus.Cluster.Tests.Producers.ProducerTableTests;

namespace Walrus.Cluster.Tests.Producers;

public sealed class DuplicateRuleTests
{
    [Fact]
    public void EveryRange_AfterSnapshotsMergesAndTruncation_IsADuplicateExactlyWhereKafkaHasOne()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            (ProducerTable table, List<SequenceRun> log) = Recover(new System.Random(seed), FormatLevel.Four);
            foreach ((int first, int count) in RangesOf(log))
            {
                SequenceRun recent = log.TakeLast(5).FirstOrDefault(batch => batch.First.Value == first && batch.Count == count);
                SequenceDecision expected = recent.Count > 0
                    ? new(SequenceVerdict.Duplicate) { Offset = recent.Offset }
                    : new(SequenceVerdict.OutOfOrder) { Expected = log[^1].Next };
                DecideForKafka(table, first, count).ShouldBe(expected, $"seed {seed}, {count} from {first}");
            }
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Retry_WithStateThatHasNoBatchBounds_IsADuplicate(int level)
    {
        for (int seed = 0; seed < 300; seed++)
        {
            (ProducerTable table, List<SequenceRun> log) = Recover(new System.Random(seed), new FormatLevel(level));
            foreach (SequenceRun batch in log.TakeLast(5))
            {
                DecideForKafka(table, batch.First.Value, batch.Count).ShouldBe(new(SequenceVerdict.Duplicate) { Offset = batch.Offset });
            }
        }
    }

    [Fact]
    public void StateWithoutBatchBounds_AfterFiveMoreBatches_HasNoDuplicates()
    {
        ProducerTable table = Reload(Index([new(SequenceNumber.First, 10, Offset.Zero)]), FormatLevel.Three);
        for (int first = 10; first < 20; first += 2)
        {
            DecideForKafka(table, 4, 6).Verdict.ShouldBe(SequenceVerdict.Duplicate);
            DecideForKafka(table, first, 2).Verdict.ShouldBe(SequenceVerdict.Append);
            table.Stored(new(Stamp(1, first), 2), new Offset(first), default);
            DecideForKafka(table, 9, 2).Verdict.ShouldBe(SequenceVerdict.OutOfOrder);
        }

        DecideForKafka(table, 4, 6).Verdict.ShouldBe(SequenceVerdict.OutOfOrder);
    }

    [Fact]
    public void Batch_WithFiveLaterOnesInFlight_IsNoLongerADuplicate()
    {
        ProducerTable table = Index([new(SequenceNumber.First, 1, Offset.Zero)]);
        for (int first = 1; first <= 5; first++)
        {
            DecideForKafka(table, 0, 1).Verdict.ShouldBe(SequenceVerdict.Duplicate);
            DecideForKafka(table, first, 1).Verdict.ShouldBe(SequenceVerdict.Append);
        }

        DecideForKafka(table, 0, 1).Verdict.ShouldBe(SequenceVerdict.OutOfOrder);
    }

    [Fact]
    public void Batch_OfWhichOneReplicaHasOnlyTheEnd_KeepsItsBounds()
    {
        SequenceRun whole = new(SequenceNumber.First, 5, Offset.Zero);
        SequenceRun rest = new(new SequenceNumber(2), 3, new Offset(2));
        foreach (ProducerTable table in (ProducerTable[])[Index([whole, rest]), Index([rest, whole])])
        {
            DecideForKafka(table, 0, 5).Verdict.ShouldBe(SequenceVerdict.Duplicate);
            DecideForKafka(table, 2, 3).Verdict.ShouldBe(SequenceVerdict.OutOfOrder);
        }
    }

    [Fact]
    public void NativeBatch_ThatRepeatsPartsOfOldBatches_IsADuplicate()
    {
        ProducerTable table = Index(Enumerable.Range(0, 30).Select(static batch => new SequenceRun(new(2 * batch), 2, new(2 * batch))));

        Reload(table, FormatLevel.Four).Decide(Stamp(1, 1), 4, default).ShouldBe(new(SequenceVerdict.Duplicate) { Offset = new Offset(1) });
    }

    /// <summary>Returns the state that a leader assembles from a snapshot and a replica's index, and the surviving batches.</summary>
    private static (ProducerTable Table, List<SequenceRun> Log) Recover(System.Random random, FormatLevel level)
    {
        List<SequenceRun> log = [];
        for (SequenceRun last = default; log.Count < 6 || random.Next(8) > 0; log.Add(last))
        {
            last = new SequenceRun(last.Next, random.Next(1, 4), last.End + random.Next(2));
        }

        int end = log.Count - random.Next(6);
        int border = random.Next(end + 1);
        ProducerTable index = Index(log[border..]);
        index.Cut(log[end - 1].End);
        ProducerTable[] parts = [Reload(Index(log[..border]), random.Next(2) == 0 ? level : FormatLevel.Four), Reload(index, level)];
        random.Shuffle(parts);
        parts[0].Merge(parts[1]);
        return (Reload(parts[0], FormatLevel.Four), log[..end]);
    }

    private static IEnumerable<(int First, int Count)> RangesOf(List<SequenceRun> log) =>
        from first in Enumerable.Range(0, log[^1].Next.Value) from count in Enumerable.Range(1, 6) select (first, count);

    private static ProducerTable Index(IEnumerable<SequenceRun> batches)
    {
        ProducerTable table = new();
        foreach (SequenceRun batch in batches)
        {
            table.Stored(new(Stamp(1, batch.First.Value), batch.Count), batch.Offset, default);
        }

        return table;
    }

    private static ProducerTable Reload(ProducerTable table, FormatLevel level) =>
        ProducerTableCodec.Decode(TableWriter.Encode(table, level, default), default).ShouldNotBeNull();

    private static SequenceDecision DecideForKafka(ProducerTable table, int first, int count) =>
        table.Decide(Stamp(1, first), count, default, takesUnknown: true, DuplicateRule.RecentBatch);
}
