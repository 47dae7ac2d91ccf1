using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Cluster.Tests.Queues;

public sealed class RetryTests
{
    private static readonly SegmentNumber Segment = new(1);
    private static readonly DeliveryStamp Stamp = new(Segment, 1);
    private static readonly QueueKey Key = new(new TopicId(5), new CursorName("g"));
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly RetryPolicy Twice = new(DeliveryLimit: 2, LocksMax: 10, TimeSpan.Zero, TimeSpan.Zero);

    private readonly QueueDeliveries _group = new(new QueueState(default));

    private Deliveries First => _group.Of(new PartitionNumber(0));

    [Fact]
    public void UnusedRelease_OfAFirstAndALastAttempt_KeepsTheCountAndStoresNothing()
    {
        _group.Configure(Twice);
        foreach (int count in (int[])[1, 2])
        {
            First.HandOut(Offset.Zero, Stamp, Second).ShouldBe(count);
            First.ReleaseUnused(Offset.Zero, new(Segment, 2)).ShouldBe(ReceiptVerdict.Late);

            First.ReleaseUnused(Offset.Zero, Stamp).ShouldBe(ReceiptVerdict.Good);

            First.TakeUnstored().ShouldBeEmpty();
            First.PeekReturned(9, areLastAttempts: count == 2).ShouldBe([Offset.Zero]);
            FailOnce();
            First.TakeUnstored().ShouldHaveSingleItem().Count.ShouldBe(count);
        }
    }

    [Fact]
    public void UnusedRelease_InheritedByTheNextCoordinator_SkipsNoEarlierRecord()
    {
        Offset later = new(5);
        First.HandOut(later, Stamp, Second);
        First.ReleaseUnused(later, Stamp);
        Deliveries next = new QueueDeliveries(new QueueState(default)).Of(new PartitionNumber(0));
        next.Policy = Twice;

        next.Inherit(First);

        next.TakeUnstored().ShouldBeEmpty();
        next.HandOut(later, Stamp, Second).ShouldBe(1);
        next.FreshFrom(Offset.Zero).ShouldBe(Offset.Zero);
    }

    [Fact]
    public void Backoff_AfterEachFailure_DoublesUpToItsMaximum()
    {
        _group.Configure(new RetryPolicy(100, 10, Second, 5 * Second));
        TimeSpan now = Second;
        foreach (int seconds in (int[])[1, 2, 4, 5, 5])
        {
            FailOnce(now);
            now += seconds * Second;
            First.Expire(now - TimeSpan.FromTicks(1));
            (First.IsAvailable(Offset.Zero), First.NextEnd, First.Room).ShouldBe((false, now, 9));
            First.Expire(now);
            First.PeekReturned(9).ShouldBe([Offset.Zero]);
        }
    }

    [Fact]
    public void Record_BeyondANewLimit_StillGetsItsLastAttempt()
    {
        FailOnce();
        FailOnce();
        First.HandOut(Offset.Zero, Stamp, Second);
        First.TakeUnstored().ShouldHaveSingleItem().Count.ShouldBe(2);

        _group.Configure(Twice);
        First.Expire(Second);

        First.PeekReturned(9, areLastAttempts: true).ShouldBe([Offset.Zero]);
        FailOnce();
        First.TakeUnstored().ShouldBe([new FailedDelivery(Offset.Zero, 4, FailureKind.Exhausted)]);
    }

    [Fact]
    public void ShareConsumer_AroundALastAttempt_HoldsNothingElse()
    {
        _group.Configure(Twice);
        _group.Of(new PartitionNumber(1)).HandOut(Offset.Zero, Stamp, Second, member: 1);
        _group.MustWait(1).ShouldBeFalse();

        FailOnce();
        (_group.MustWait(1), _group.MustWait(2)).ShouldBe((true, false));

        First.HandOut(Offset.Zero, Stamp, Second, member: 2);
        (_group.MustWait(1), _group.MustWait(2)).ShouldBe((false, true));
    }

    [Fact]
    public void LastAttempt_OfAClosedSession_IsRepeatedTwice()
    {
        _group.Configure(Twice);
        FailOnce();
        foreach (bool isDead in (bool[])[false, false, true])
        {
            First.HandOut(Offset.Zero, Stamp, Second, member: 1).ShouldBe(2);
            First.Abandon(Offset.Zero, Stamp, TimeSpan.Zero);
            First.IsDead(Offset.Zero).ShouldBe(isDead);
        }
    }

    [Fact]
    public void Snapshot_AfterAnAcknowledgement_KeepsTheOtherCounts()
    {
        (CursorTable table, CursorTable loaded) = (new(isWhole: true), new(isWhole: false));
        FailedDelivery rejected = new(new Offset(9), 1, FailureKind.Rejected);
        table.Apply(Segment, new QueueCreated(Segment, Key, Stamp) { Starts = [new(default, new Offset(7), [])] });
        table.Apply(Segment, new QueueFailed(Segment, Key, default, Segment, [new(new Offset(7), 2), rejected]));
        table.Apply(Segment, new QueueAcknowledged(Segment, Key, [new(default, new Offset(8), [])]));

        table.Snapshot(Segment, 1).ShouldAllBe(record => loaded.TryApply(Segment, record));

        loaded.Groups.Find(Key)!.Of(default).Failures.Values.ShouldBe([rejected]);
    }

    [Fact]
    public void Record_ThatWasArchived_StaysGivenUpOnTheNextCoordinator()
    {
        (CursorTable table, CursorTable loaded) = (new(isWhole: true), new(isWhole: false));
        table.Apply(Segment, new QueueCreated(Segment, Key, Stamp));
        table.Apply(Segment, new QueueFailed(Segment, Key, default, Segment, [new(new(1), 2), new(new(2), 5, FailureKind.Exhausted)]));
        table.Apply(Segment, new QueueAcknowledged(Segment, Key, [new(default, new Offset(4), [])]));

        table.Snapshot(Segment, 1).ShouldAllBe(record => loaded.TryApply(Segment, record));

        Deliveries next = new(loaded.Groups.Find(Key)!.Of(default));
        Enumerable.Range(0, 5).Where(at => next.IsGivenUp(new Offset(at))).ShouldBe([2]);
        next.Returned.ShouldBe(0);
    }

    [Fact]
    public void Record_BelowAllRememberedArchivedOffsets_CountsAsGivenUpOnceItIsAcknowledged()
    {
        const int End = ArchivedOffsets.CountMax + 3;
        for (int at = 1; at < End - 1; at++)
        {
            First.Reject(new Offset(at));
        }

        First.Acknowledge(new OffsetRange(new Offset(1), new Offset(End)));

        Enumerable.Range(0, End).Where(at => !First.IsGivenUp(new Offset(at))).ShouldBe([0, End - 1]);
    }

    [Fact]
    public void Delivery_OfARemoteCoordinator_KeepsItsTimestampType()
    {
        Entry entry = new(default, default, default) { IsTombstone = true, IsLogAppendTime = true };
        QueueRpcResponse response = QueueRpcResponse.Done with { Deliveries = [new(new(default, default, Stamp), 1, entry)] };

        Entry decoded = QueueResponseCodec.Decode(QueueResponseCodec.Encode(response, true).Span)!.Value
            .Deliveries[0].Entry;

        (decoded.IsTombstone, decoded.IsLogAppendTime).ShouldBe((true, true));
    }

    [Fact]
    public void Records_OfLevelThree_HaveTheDocumentedBytes()
    {
        QueueFailed failed = new(Segment, Key, default, Segment, [new(new(9), 3, FailureKind.Rejected)]);
        Convert.ToHexString(CursorRecordCodec.Encode(failed)).ShouldBe("020801" + "050167" + "0001" + "01090302");
        Convert.ToHexString(CursorRecordCodec.Encode(new QueueCreated(Segment, Key, Stamp) { Starts = [new(default, new(7), [])] }))
            .ShouldBe("020901" + "050167" + "0101" + "0100070000");
    }

    [Fact]
    public void Messages_AfterSeededDamage_AreRejectedOrEncodeAgain()
    {
        Entry entry = new(default, new(long.MinValue + 3), default) { IsTombstone = true, Key = new byte[2], Headers = [new("h", null)] };
        QueueSettings settings = QueueSettings.None.With([new(QueueConfig.OffsetReset.Name, "by_duration:P1DT2.5S")]);
        QueueRpcRequest request = new(QueueVerb.Probe, Key) { EntriesMax = 1, Member = 3, Partitions = [new(2)], Starts = [new(4)] };
        (byte[] Bytes, Func<byte[], byte[]?> Recode)[] cases =
        [
            (QueueRequestCodec.Encode(request), bytes => QueueRequestCodec.Decode(bytes) is { } one ? QueueRequestCodec.Encode(one) : null),
            (QueueRequestCodec.Encode(request with { KeepsExhausted = true, IsUnused = true, Reason = "größer", Error = "E\n at" }),
                bytes => QueueRequestCodec.Decode(bytes) is { } one ? QueueRequestCodec.Encode(one) : null),
            (QueueRequestCodec.Encode(request with { IsolatesSuspects = true, RunsAlone = true, IsMirrored = true, Delay = Second }),
                bytes => QueueRequestCodec.Decode(bytes) is { } one ? QueueRequestCodec.Encode(one) : null),
            (Whole(QueueRpcResponse.Done with { Deliveries = [new(new(default, default, Stamp), 2, entry) { IsSuspect = true }] }),
                bytes => QueueResponseCodec.Decode(bytes) is { } one ? Whole(one) : null),
            (Encode(QueueTable.Empty.With("g", settings with { ShareTopics = [Key.Topic] })), RecodeQueues),
        ];
        System.Random random = new(1);
        foreach ((byte[] bytes, Func<byte[], byte[]?> recode) in cases)
        {
            recode(bytes).ShouldBe(bytes);
            for (int round = 0; round < 2_000; round++)
            {
                byte[] damaged = [.. bytes];
                damaged[random.Next(bytes.Length)] = (byte)random.Next(256);
                if (recode(damaged) is { } again)
                {
                    recode(again).ShouldBe(again);
                }
            }
        }

        static byte[] Whole(QueueRpcResponse response) => QueueResponseCodec.Encode(response, isWhole: true).ToArray();
    }

    private static byte[] Encode(QueueTable table)
    {
        ArrayBufferWriter<byte> into = new();
        new MetadataWriter(into).Write(table);
        return into.WrittenSpan.ToArray();
    }

    private static byte[]? RecodeQueues(byte[] bytes)
    {
        MetadataReader from = new(bytes);
        return from.ReadQueues() is var table && from.IsAtEnd ? Encode(table) : null;
    }

    private void FailOnce(TimeSpan now = default)
    {
        First.HandOut(Offset.Zero, Stamp, now + Second);
        First.Release(Offset.Zero, Stamp, now);
    }
}
