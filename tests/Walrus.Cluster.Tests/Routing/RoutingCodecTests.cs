using FsCheck.Fluent;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Peers;

namespace Walrus.Cluster.Tests.Routing;

/// <summary>What goes over the link, and that no bytes do harm.</summary>
public sealed class RoutingCodecTests
{
    [Fact]
    public void Request_OfAnyHeader_ComesBack() => Prop.ForAll<long, int, int>((topic, partition, segment) =>
    {
        AppendRequestHeader header = new(
            new PartitionId(
                new TopicId(1 + (Math.Abs(topic % 1000))), new PartitionNumber(Math.Abs(partition % PartitionNumber.PartitionsMax))),
            new SegmentNumber(1 + Math.Abs(segment % 1000)),
            topic & long.MaxValue);
        byte[] bytes = new byte[AppendRequestCodec.HeaderBytes + 3];
        AppendRequestCodec.Write(bytes, header);
        AppendRequestCodec.TryRead(bytes, out AppendRequestHeader read).ShouldBeTrue();
        read.ShouldBe(header);
    }).ShouldHold();

    [Fact]
    public void Answer_OfAnyKind_ComesBack() => Prop.ForAll<int, long, string>((fate, offset, reason) =>
    {
        string text = new([.. (reason ?? "").Where(letter => !char.IsSurrogate(letter)).Take(100)]);
        ForwardedAppendResponse answer = new(
            (AppendStatus)Math.Abs(fate % 6),
            new Offset(Math.Abs(offset % 1_000_000)),
            new SegmentNumber(Math.Abs(fate % 1000)),
            new SegmentEpoch(Math.Abs(offset % 77)),
            text);
        AppendResponseCodec.TryDecode(AppendResponseCodec.Encode(answer), out ForwardedAppendResponse read).ShouldBeTrue();
        read.ShouldBe(answer);
    }).ShouldHold();

    [Fact]
    public void Answer_WithALongReason_IsCutBetweenCharacters()
    {
        ForwardedAppendResponse answer =
            new(AppendStatus.Failed, default, default, default, new string('ü', PeerReply.RefusalTextBytesMax));
        AppendResponseCodec.TryDecode(AppendResponseCodec.Encode(answer), out ForwardedAppendResponse read).ShouldBeTrue();
        read.Reason.ShouldBe(new string('ü', PeerReply.RefusalTextBytesMax / 2));
    }

    [Fact]
    public void AnyBytes_AsRequestOrAnswer_DoNotThrow() => Prop.ForAll<byte[]>(bytes =>
    {
        byte[] some = bytes ?? [];
        _ = AppendRequestCodec.TryRead(some, out _);
        _ = AppendResponseCodec.TryDecode(some, out _);
        _ = AppendRequestCodec.TryRead([2, .. some], out _);
        _ = AppendResponseCodec.TryDecode([1, .. some], out _);
    }).ShouldHold();

    /// <summary>Its header was shorter: what follows would be taken for a part of the header, and the rest for the entry.</summary>
    [Fact]
    public void Request_OfTheFirstVersion_IsRefused()
    {
        byte[] first = [1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, .. "12345678rest"u8];
        AppendRequestCodec.TryRead(first, out _).ShouldBeFalse();
    }

    [Fact]
    public void Request_OutOfBounds_IsRefused()
    {
        AppendRequestHeader good = new(new PartitionId(new TopicId(1), new PartitionNumber(0)), new SegmentNumber(1));
        Reads(good).ShouldBeTrue();
        Reads(good with { Segment = new SegmentNumber(0) }).ShouldBeFalse();
        Reads(good with { Segment = new SegmentNumber(SegmentNumber.ValueMax + 1) }).ShouldBeFalse();
        Reads(good with { Run = -1 }).ShouldBeFalse();
        Reads(good with { Partition = new PartitionId(new TopicId(0), new PartitionNumber(0)) }).ShouldBeFalse();
        Reads(good with { Partition = new PartitionId(new TopicId(1), new PartitionNumber(PartitionNumber.PartitionsMax)) })
            .ShouldBeFalse();
        Reads(good with { Partition = new PartitionId(new TopicId(1), new PartitionNumber(-1)) }).ShouldBeFalse();
    }

    private static bool Reads(AppendRequestHeader header)
    {
        byte[] bytes = new byte[AppendRequestCodec.HeaderBytes];
        AppendRequestCodec.Write(bytes, header);
        return AppendRequestCodec.TryRead(bytes, out _);
    }
}
