using Walrus.Cluster.Replication.Producers;
using Walrus.Storage;

namespace Walrus.Cluster.Tests.Producers;

public sealed class ProducerTransactionsTests
{
    private static readonly ProducerStamp Stamp = new(new ProducerId(7), default, SequenceNumber.First);

    [Fact]
    public void StableEnd_AfterMergingEncodingAndTruncation_EqualsAReplayOfTheLog()
    {
        for (int seed = 0; seed < 2_000; seed++)
        {
            System.Random random = new(seed);
            List<ProducerBatch> log = RandomLog(random);
            int border = random.Next(log.Count + 1);
            int end = Math.Max(border, log.Count - random.Next(3));
            (ProducerTable merged, ProducerTable later) = (Replay(log, 0, border), Replay(log, border, log.Count));
            later.Cut(new Offset(end));
            merged = Reloaded(merged);
            merged.Merge(Reloaded(later));

            int expected = Enumerable.Range(0, end).FirstOrDefault(
                offset => log[offset].IsTransactional && !log[offset..end].Exists(other => other.Marker?.Producer == log[offset].Stamp.Id),
                end);
            merged.FindStableEnd(new Offset(end)).Value.ShouldBe(expected, $"seed {seed}");
        }
    }

    [Fact]
    public void StableEnd_BeforeTheMarkerIsCommitted_StaysAtTheTransaction()
    {
        ProducerTable table = Replay([Batch(Stamp), Marker(Stamp, 1)], 0, 2);

        table.FindStableEnd(new Offset(1)).Value.ShouldBe(0);
        table.FindStableEnd(new Offset(2)).Value.ShouldBe(2);
    }

    [Fact]
    public void Requests_ThatArriveAfterTheirTransactionsMarker_AreNotAppended()
    {
        ProducerTable table = Replay([Batch(Stamp), Marker(Stamp, 1)], 0, 2);
        ProducerStamp next = Stamp with { First = Stamp.First + 1 };

        table.CheckTransaction(next, 1, number: 1).ShouldBe(SequenceVerdict.TransactionEnded);
        table.CheckTransaction(next, 1, number: 0).ShouldBe(SequenceVerdict.Unverified);
        table.CheckTransaction(next, 1, number: 2).ShouldBeNull();
        table.DecideMarker(Marker(Stamp, 1).Marker!.Value, TimeSpan.Zero).Verdict.ShouldBe(SequenceVerdict.Duplicate);
    }

    [Fact]
    public void AbandonedMarker_IsAppended_OnlyForAnIdleProducer()
    {
        ProducerTable table = Replay([Batch(Stamp)], 0, 1);
        TransactionMarker marker = Marker(Stamp, ProducerTable.AbandonedNumber).Marker!.Value;

        table.DecideMarker(marker, ProducerLimits.TransactionAbandonedAfter - TimeSpan.FromTicks(1)).Verdict
            .ShouldBe(SequenceVerdict.Duplicate);
        table.DecideMarker(marker, ProducerLimits.TransactionAbandonedAfter).Verdict.ShouldBe(SequenceVerdict.Append);
    }

    private static ProducerTable Reloaded(ProducerTable table) =>
        ProducerTableCodec.Decode(ProducerTableCodec.Encode(table, default), TimeSpan.Zero)!;

    private static ProducerBatch Batch(ProducerStamp stamp) => new(stamp, 1) { IsTransactional = true };

    private static ProducerBatch Marker(ProducerStamp stamp, long number) =>
        ProducerBatch.Of(new TransactionMarker(stamp.Id, stamp.Epoch, number, IsCommit: false));

    private static List<ProducerBatch> RandomLog(System.Random random)
    {
        int[] sequences = new int[3];
        return
        [
            .. Enumerable.Range(1, random.Next(1, 40)).Select(number =>
            {
                int producer = random.Next(sequences.Length);
                ProducerStamp stamp = new(new ProducerId(producer + 1), default, new SequenceNumber(sequences[producer]));
                bool isMarker = random.Next(3) == 0;
                sequences[producer] += isMarker ? 0 : 1;
                return isMarker ? Marker(stamp, number) : Batch(stamp);
            }),
        ];
    }

    private static ProducerTable Replay(List<ProducerBatch> log, int from, int end)
    {
        ProducerTable table = new();
        for (int offset = from; offset < end; offset++)
        {
            table.Stored(log[offset], new Offset(offset), TimeSpan.Zero);
        }

        return table;
    }
}
