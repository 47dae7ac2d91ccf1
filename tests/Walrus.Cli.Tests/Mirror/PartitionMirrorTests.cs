using Walrus.Mirroring;
using Walrus.Protocol;

namespace Walrus.Cli.Tests.Mirror;

public sealed class PartitionMirrorTests
{
    private static readonly PartitionKey Key = new("orders", 0);
    private static readonly DateTimeOffset Created = DateTimeOffset.UnixEpoch.AddYears(50);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory]
    [InlineData(9, 1, false, null)]
    [InlineData(9, 2, true, "truncated")]
    [InlineData(10, 1, false, "truncated")]
    public void Take_AfterARestart_ComparesTheLastRecord(long offset, byte value, bool isCompacted, string? problem)
    {
        PartitionMirror partition = Resume(Created, isCompacted);

        partition.Take(Read(Record(offset, value), Record(11)), Created).Count.ShouldBe(problem is null ? 1 : 0);

        (partition.Progress.Problem ?? "none").ShouldContain(problem ?? "none");
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    public void Take_OfARecordInTheCopysLastGap_ContinuesOnlyForAnExpiredTombstone(bool isCompacted, bool isTombstone, bool continues)
    {
        PartitionMirror partition = Resume(Created, isCompacted, last: 5);

        partition.Take(Read(Record(5), isTombstone ? Record(7) with { Value = null } : Record(7)), Created).ShouldBeEmpty();
        partition.Take(Read(Record(10)), Created).Count.ShouldBe(continues ? 1 : 0);

        (partition.Progress.Problem ?? "none").ShouldContain(continues ? "none" : "truncated");
    }

    [Fact]
    public void Take_AfterALostConnection_ComparesTheLastRecordAgain()
    {
        PartitionMirror partition = Resume(Created, isCompacted: false);
        partition.Take(Read(Record(9)), Created).ShouldBeEmpty();

        partition.Take(new SourceRead(Key) { IsInterrupted = true }, Created).ShouldBeEmpty();

        (partition.IsVerified, partition.ResumesAt).ShouldBe((false, 10));
    }

    [Fact]
    public void Take_WhenTheLastRecordAndItsKeyAreGone_Stops()
    {
        PartitionMirror partition = Resume(Created, isCompacted: true);

        partition.Take(Read(Record(10), Record(20)), Created).ShouldBeEmpty();

        partition.Progress.Problem!.ShouldContain("the key at offset 9");
    }

    [Fact]
    public void Take_WhenTheLastRecordWasSuperseded_ReadsAgainAndContinues()
    {
        PartitionMirror partition = Resume(Created, isCompacted: true);
        partition.Take(Read(Record(10)), Created).ShouldBeEmpty();
        partition.Take(Read(Record(11) with { Key = Record(9).Key }), Created).ShouldBeEmpty();

        partition.ResumesAt.ShouldBe(10);
        partition.Resume(new LogTail(0, RecordDigest.Of(Record(9))), Created);

        partition.Take(Read(Record(10)), Created).ShouldHaveSingleItem().From.ShouldBe(10);
    }

    [Fact]
    public void Observe_ATruncatedSourceThatGrowsAgain_StaysStopped()
    {
        PartitionMirror partition = Resume(Created, isCompacted: true);

        foreach (long end in (long[])[5, 6, 30])
        {
            Observe(partition, Created, end, targetEnd: 10);
        }

        (partition.IsReading, partition.ResumesAt).ShouldBe((false, null));
        partition.Progress.Problem!.ShouldContain("truncated to offset 5");
    }

    [Theory]
    [InlineData(10, false, true)]
    [InlineData(11, false, false)]
    [InlineData(11, true, true)]
    public void Take_AfterTombstonesMayHaveExpired_StopsOnlyAtAGap(long next, bool skipsLost, bool continues)
    {
        PartitionMirror partition = Resume(Created + (2 * Day), isCompacted: true, skipsLost);

        partition.Take(Read(Record(9), Record(next)), Created + (2 * Day)).Count.ShouldBe(continues ? 1 : 0);

        (partition.Progress.Problem ?? "none").ShouldContain(continues ? "none" : "delete.retention.ms");
    }

    [Fact]
    public void CaughtUp_OfAPartitionThatAlwaysLagsALittle_Advances()
    {
        PartitionMirror partition = Resume(Created, isCompacted: true);

        Observe(partition, Created + Day, sourceEnd: 30, targetEnd: 25);
        Observe(partition, Created + (2 * Day), sourceEnd: 40, targetEnd: 35);
        Observe(partition, Created + (3 * Day), sourceEnd: 50, targetEnd: 39);

        partition.CaughtUp.ShouldBe(Created + Day);
    }

    [Theory]
    [InlineData(BatchLimits.BytesMax, 0)]
    [InlineData(1, BatchLimits.EntryHeadersMax + 1)]
    public void Take_OfAnOversizedRecord_CopiesTheEarlierOnesAndStops(int bytes, int headers)
    {
        PartitionMirror partition = Resume(Created, isCompacted: false);
        KeyValuePair<string, ReadOnlyMemory<byte>?>[] all = [.. Enumerable.Repeat(KeyValuePair.Create("h", Record(0).Value), headers)];
        SourceRead read = Read(Record(9), Record(10), Record(11) with { Value = new byte[bytes], Headers = all }, Record(12));
        read.End = 20;

        partition.Take(read, Created).ShouldHaveSingleItem().To.ShouldBe(11);

        partition.Progress.Problem!.ShouldContain("offset 11 exceeds");
    }

    [Fact]
    public void ResumesAt_AfterAConflict_WaitsUntilTheOtherProcessStalls()
    {
        PartitionMirror partition = Resume(Created, isCompacted: false);
        partition.OnConflict();

        Observe(partition, Created, sourceEnd: 20, targetEnd: 15);
        partition.ResumesAt.ShouldBeNull();
        Observe(partition, Created, sourceEnd: 20, targetEnd: 15);
        partition.ResumesAt.ShouldBe(15);
    }

    private static BatchRecord Record(long offset, byte value = 1) =>
        new(new[] { value }) { Offset = new Offset(offset), Key = new[] { (byte)offset } };

    private static SourceRead Read(params BatchRecord[] records)
    {
        SourceRead read = new(Key);
        read.Records.AddRange(records.Select(static record => new SourceRecord(record, HasAppendTime: false)));
        return read;
    }

    private static void Observe(PartitionMirror partition, DateTimeOffset now, long sourceEnd, long targetEnd, bool isCompacted = true) =>
        partition.Observe(
            now, new SourceRange(0, sourceEnd, sourceEnd), new(Key.Topic, 1, "source", Created.ToUnixTimeMilliseconds(), null, [targetEnd]),
            isCompacted ? Day : null);

    /// <summary>The target has 10 of the source's 20 offsets.</summary>
    private static PartitionMirror Resume(DateTimeOffset now, bool isCompacted, bool skipsLost = false, long last = 9)
    {
        PartitionMirror partition = new(Key, topicId: 1, skipsLost);
        Observe(partition, now, sourceEnd: 20, targetEnd: 10, isCompacted);
        partition.Resume(new LogTail(0, RecordDigest.Of(Record(last))), now).ShouldBe(last);
        return partition;
    }
}
