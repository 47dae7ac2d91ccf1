using System.Collections.Immutable;
using FsCheck.Fluent;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Encoding;
using Walrus.Storage;
using static Walrus.Cluster.Tests.Queues.Cursors.CursorDraw;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Queues;

/// <summary>Bytes of groups' records, questions, answers and receipts, and what snapshots keep.</summary>
public sealed class GroupCodecTests
{
    [Fact]
    public void Record_OfAnyKind_ComesBackAndNothingLessOrMoreDoes() => ForAnything(random =>
    {
        byte[] bytes = CursorRecordCodec.Encode(AnyRecord(random));
        CursorRecord? read = CursorRecordCodec.Decode(bytes);
        CursorRecordCodec.Encode(read.ShouldNotBeNull()).ShouldBe(bytes);
        CursorRecordCodec.Decode(bytes.AsSpan(0, random.Next(bytes.Length))).ShouldBeNull();
        CursorRecordCodec.Decode([.. bytes, 0]).ShouldBeNull();
    });

    [Fact]
    public void Question_OfAnyKind_ComesBack() => ForAnything(random =>
    {
        byte[] bytes = QueueRequestCodec.Encode(AnyQuestion(random));
        QueueRpcRequest read = QueueRequestCodec.Decode(bytes).ShouldNotBeNull();
        QueueRequestCodec.Encode(read).ShouldBe(bytes);
        QueueRequestCodec.Decode(bytes.AsSpan(0, random.Next(bytes.Length))).ShouldBeNull();
        QueueRequestCodec.Decode([.. bytes, 0]).ShouldBeNull();
    });

    [Fact]
    public void Answer_OfAnyKind_ComesBack() => ForAnything(random =>
    {
        byte[] bytes = QueueResponseCodec.Encode(AnyAnswer(random)).ToArray();
        QueueRpcResponse read = QueueResponseCodec.Decode(bytes).ShouldNotBeNull();
        QueueResponseCodec.Encode(read).ToArray().ShouldBe(bytes);
        QueueResponseCodec.Decode(bytes.AsSpan(0, random.Next(bytes.Length))).ShouldBeNull();
    });

    [Fact]
    public void AnyBytes_AsAnything_DoNotThrow() => Prop.ForAll<byte[]>(bytes =>
    {
        for (byte kind = 0; kind < 24; kind++)
        {
            byte[] begun = [1, kind, .. bytes ?? []];
            _ = CursorRecordCodec.Decode(begun);
            _ = CursorRecordCodec.Decode([2, .. begun[1..]]);
            _ = QueueRequestCodec.Decode(begun);
            _ = QueueResponseCodec.Decode(begun);
        }
    }).ShouldHold();

    [Fact]
    public void Receipt_OfAnything_ComesBackAsOneWord() => ForAnything(random =>
    {
        DeliveryReceipt receipt = AnyReceipt(random);
        TopicId topic = new(random.NextInt64(Offset.NumberMax));
        string text = receipt.ToText(topic);
        text.Length.ShouldBeLessThanOrEqualTo(QueueLimits.ReceiptCharsMax);
        text.ShouldNotContain(" ");
        DeliveryReceipt.TryParse(text, out TopicId of, out DeliveryReceipt read).ShouldBeTrue();
        of.ShouldBe(topic);
        read.ShouldBe(receipt);
    });

    [Theory]
    [InlineData("")]
    [InlineData("1.2.3.4")]
    [InlineData("1.2.3.4.5.6")]
    [InlineData("1.2.3.4.x")]
    [InlineData("-1.2.3.4.5")]
    [InlineData("1.1024.3.4.5")]
    [InlineData("1.2.9223372036854775807.4.5")]
    [InlineData("0000000000000000000000000000000000000000000000000000000000000000000000000001.2.3.4.5")]
    public void Receipt_OfOtherText_IsNone(string text) => DeliveryReceipt.TryParse(text, out _, out _).ShouldBeFalse();

    /// <summary>Code and documented bytes stay together. A difference is a change of format and needs a new version.</summary>
    [Fact]
    public void Records_OfEveryKind_AreTheDocumentedBytes()
    {
        QueueKey billing = new(new TopicId(300), new CursorName("billing"));
        DeliveryStamp stamp = new(Segment(3), 200);
        AckedPart part = new(
            new PartitionNumber(2),
            new Offset(128),
            [new OffsetRange(new Offset(130), new Offset(131)), new OffsetRange(new Offset(140), new Offset(340))],
            Segment(4));
        CursorRecord[] records =
        [
            new QueueCreated(Segment(3), billing, stamp),
            new QueueAcknowledged(Segment(3), billing, [part]),
            new QueuePlaced(Segment(3), billing, new PartitionNumber(2), stamp, new Offset(128), Segment(4)),
            new QueueDropped(Segment(3), billing),
            new QueuesPiece(Segment(3), 1, [new QueueItem(billing, stamp, null), new QueueItem(billing, stamp, part)]),
        ];
        byte[][] golden = [.. GoldenFile.Load("group-records.hex")];
        records.Select(record => Convert.ToHexStringLower(CursorRecordCodec.Encode(record)))
            .ShouldBe(golden.Select(Convert.ToHexStringLower));
        foreach (byte[] bytes in golden)
        {
            CursorRecordCodec.Encode(CursorRecordCodec.Decode(bytes).ShouldNotBeNull()).ShouldBe(bytes);
        }
    }

    [Fact]
    public void Messages_OfEveryKind_AreTheDocumentedBytes()
    {
        QueueKey billing = new(new TopicId(1), new CursorName("b"));
        ImmutableArray<DeliveryReceipt> receipts =
            [new DeliveryReceipt(new PartitionNumber(2), new Offset(128), new DeliveryStamp(Segment(3), 4))];
        QueueRpcRequest[] questions =
        [
            new(QueueVerb.Take, billing) { EntriesMax = 10, Wait = TimeSpan.FromMilliseconds(500) },
            new(QueueVerb.Receive, billing) { EntriesMax = 1, Visibility = TimeSpan.FromMilliseconds(30_000) },
            new(QueueVerb.Acknowledge, billing) { Receipts = receipts },
            new(QueueVerb.Release, billing) { Receipts = receipts },
            new(QueueVerb.Extend, billing) { Receipts = receipts, Visibility = TimeSpan.FromMilliseconds(100) },
            new(QueueVerb.Place, billing) { Partition = new PartitionNumber(2), Position = new Offset(128) },
            new(QueueVerb.Describe, billing),
            new(QueueVerb.Drop, billing),
            new(QueueVerb.List, new QueueKey(new TopicId(1), default)) { Share = new PartitionNumber(7) },
        ];
        QueueRpcResponse answer = new(CursorStatus.Done)
        {
            Deliveries = [new QueueDelivery(receipts[0], 2, new Entry(new Offset(128), new EntryTimestamp(1), "hi"u8.ToArray()))],
            Late = [1],
            Places = [new GroupPartitionProgress(new PartitionNumber(2), new Offset(128), 3, 4)],
            Names = [new CursorName("b")],
        };
        byte[][] bytes =
        [
            .. questions.Select(QueueRequestCodec.Encode),
            QueueResponseCodec.Encode(answer).ToArray(),
            QueueResponseCodec.Encode(QueueRpcResponse.Unmoved("no")).ToArray(),
        ];
        bytes.Select(Convert.ToHexStringLower).ShouldBe(GoldenFile.Load("group-messages.hex").Select(Convert.ToHexStringLower));
    }

    [Fact]
    public void Snapshot_OfAnyGroups_IsTheSameTable() => ForAnything(random =>
    {
        CursorTable table = new(isWhole: true);
        SegmentNumber segment = Segment(1);
        for (int i = 0; i < 60; i++)
        {
            CursorRecord record = AnyRecord(random) with { Segment = segment };
            if (record is not QueuesPiece)
            {
                table.Apply(segment, record);
            }
        }

        table.Apply(Segment(1), new CursorMoved(Segment(1), new CursorPosition(Key(1, "cursor"), new Offset(3), Segment(4))));
        CursorTable copy = new(isWhole: false);
        foreach (CursorRecord record in CursorSnapshot.Records(
            segment, 1, [.. table.Cursors], [.. table.Groups.Items], pieceBytes: random.Next(1, 500)))
        {
            copy.IsWhole.ShouldBeFalse();
            copy.Apply(segment, CursorRecordCodec.Decode(CursorRecordCodec.Encode(record))!);
        }

        copy.IsWhole.ShouldBeTrue();
        copy.Find(Key(1, "cursor")).ShouldBe(new CursorPosition(Key(1, "cursor"), new Offset(3), Segment(4)));
        Describe(copy).ShouldBe(Describe(table));
        copy.Groups.CountOf(new TopicId(1)).ShouldBe(table.Groups.CountOf(new TopicId(1)));
    });

    [Fact]
    public void Snapshot_WithAPieceMissing_IsNotWhole()
    {
        QueueStateTable groups = new();
        for (int i = 0; i < 5; i++)
        {
            groups.Apply(
                new QueueCreated(Segment(1), new QueueKey(new TopicId(1), new CursorName($"g{i}")), new DeliveryStamp(Segment(1), 1)));
        }

        CursorTable copy = new(isWhole: false);
        foreach (CursorRecord record in CursorSnapshot.Records(Segment(1), 1, [], [.. groups.Items], pieceBytes: 1).Where((_, i) => i != 2))
        {
            copy.Apply(Segment(1), record);
        }

        copy.IsWhole.ShouldBeFalse();
    }

    private static string[] Describe(CursorTable table) =>
    [
        .. table.Groups.Items.Select(item =>
            $"{item.Key} {item.Stamp} {item.Part?.Partition} {item.Part?.Position} {item.Part?.Newest} "
                + $"{string.Join(',', item.Part?.Ranges ?? [])}")
            .Order(StringComparer.Ordinal),
    ];

    private static QueueKey AnyKey(System.Random random) =>
        new(new TopicId(random.Next(1, 4)), new CursorName(new string((char)('a' + random.Next(3)), 2)));

    private static DeliveryStamp AnyStamp(System.Random random) =>
        new(new SegmentNumber(random.Next(1, 9)), random.NextInt64(1, Offset.NumberMax));

    private static PartitionNumber AnyPartition(System.Random random) => new(random.Next(3));

    private static DeliveryReceipt AnyReceipt(System.Random random) =>
        new(AnyPartition(random), new Offset(random.NextInt64(Offset.NumberMax)), AnyStamp(random));

    private static AckedPart AnyPart(System.Random random) =>
        AckedPart.Of(
            AnyPartition(random),
            new Offset(random.Next(20)),
            Enumerable.Range(0, random.Next(12)).Select(_ => new Offset(random.Next(20, 50))).Order()
                .Select(at => new OffsetRange(at, at.Next)),
            new SegmentNumber(random.Next(9)));

    private static CursorRecord AnyRecord(System.Random random)
    {
        SegmentNumber segment = new(random.Next(1, 4));
        return random.Next(6) switch
        {
            0 => new QueueCreated(segment, AnyKey(random), AnyStamp(random)),
            1 => new QueuePlaced(
                segment,
                AnyKey(random),
                AnyPartition(random),
                AnyStamp(random),
                new Offset(random.Next(40)),
                new SegmentNumber(random.Next(9))),
            2 => new QueueDropped(segment, AnyKey(random)),
            3 => new QueuesPiece(
                segment,
                1,
                [
                    .. Enumerable.Range(0, random.Next(4))
                    .Select(i => new QueueItem(AnyKey(random), AnyStamp(random), i % 2 == 0 ? null : AnyPart(random))),
                ]),
            _ => new QueueAcknowledged(segment, AnyKey(random), [.. Enumerable.Range(0, random.Next(3)).Select(_ => AnyPart(random))]),
        };
    }

    private static QueueRpcRequest AnyQuestion(System.Random random)
    {
        ImmutableArray<DeliveryReceipt> receipts = [.. Enumerable.Range(0, random.Next(4)).Select(_ => AnyReceipt(random))];
        TimeSpan time = TimeSpan.FromMilliseconds(random.Next(10_000));
        QueueKey key = AnyKey(random);
        return (QueueVerb)random.Next(1, 10) switch
        {
            QueueVerb.Take => new QueueRpcRequest(QueueVerb.Take, key) { EntriesMax = random.Next(1, 1_001), Wait = time },
            QueueVerb.Receive =>
                new QueueRpcRequest(QueueVerb.Receive, key) { EntriesMax = random.Next(1, 1_001), Wait = time, Visibility = time },
            QueueVerb.Place =>
                new QueueRpcRequest(QueueVerb.Place, key) { Partition = AnyPartition(random), Position = new Offset(random.Next()) },
            QueueVerb.List => new QueueRpcRequest(QueueVerb.List, key with { Name = default }) { Share = AnyPartition(random) },
            QueueVerb.Extend => new QueueRpcRequest(QueueVerb.Extend, key) { Receipts = receipts, Visibility = time },
            QueueVerb verb =>
                new QueueRpcRequest(verb, key) { Receipts = verb is QueueVerb.Acknowledge or QueueVerb.Release ? receipts : [] },
        };
    }

    private static QueueRpcResponse AnyAnswer(System.Random random) =>
        new((CursorStatus)random.Next(6), random.Next(2) == 0 ? "grün" : null)
        {
            Deliveries = [.. Enumerable.Range(0, random.Next(3)).Select(_ => AnyReceipt(random)).Select(receipt =>
                new QueueDelivery(
                    receipt, random.Next(1, 9), new Entry(receipt.Offset, new EntryTimestamp(random.Next()), new byte[random.Next(5)])))],
            Late = [.. Enumerable.Range(0, random.Next(3))],
            Places =
            [
                .. Enumerable.Range(0, random.Next(3))
                .Select(i => new GroupPartitionProgress(new PartitionNumber(i), new Offset(random.Next()), random.Next(), random.Next())),
            ],
            Names = [.. Enumerable.Range(0, random.Next(3)).Select(i => new CursorName($"g{i}"))],
        };
}
