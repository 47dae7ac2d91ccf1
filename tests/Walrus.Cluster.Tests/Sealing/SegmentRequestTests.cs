using FsCheck.Fluent;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Encoding;
using Walrus.Storage;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Sealing;

/// <summary>Bytes of the requests about copies of segments: documented, and refused when they are anything else.</summary>
public sealed class SegmentRequestTests
{
    private const int CompleteExample = 5;
    private const int AgesExample = 13;

    private static readonly SegmentId Id = new(Partition(7, 1), Segment(3));

    private static readonly ReplicaStats Content =
        new(new Offset(300), 297, 4_096, new SegmentTimes(new EntryTimestamp(1_000), new EntryTimestamp(1_005)));

    /// <summary>An example of each, and what decoding and encoding makes of bytes of its kind: null when they are refused.</summary>
    private static readonly (byte[] Bytes, Func<byte[], byte[]?> Again)[] Kinds =
    [
        (new ReadRequest(Id, new Offset(100), new Offset(300), 1 << 20).Encode(), static bytes => ReadRequest.TryDecode(bytes)?.Encode()),
        (new ReadRequest(Id, new Offset(100), null, 4096).Encode(), static bytes => ReadRequest.TryDecode(bytes)?.Encode()),
        (new ReplicaReadHeader(ReplicaReadStatus.AtEnd, new Offset(200), new Offset(300)).Encode(),
            static bytes => ReplicaReadHeader.TryDecode(bytes)?.Encode()),
        (new WaitRequest(Id, new Offset(200), TimeSpan.FromSeconds(5)).Encode(), static bytes => WaitRequest.TryDecode(bytes)?.Encode()),
        (new SealRequest(Id, Epoch(4)).Encode(), static bytes => SealRequest.TryDecode(bytes)?.Encode()),
        (new CompleteHeader(Id, Epoch(4), new Offset(100)).Encode(), static bytes => CompleteHeader.TryDecode([.. bytes, 1])?.Encode()),
        (SealResponseCodec.Encode(new SealResponse(SealStatus.Fenced, Offset.Zero, Epoch(5))),
            static bytes => SealResponseCodec.TryDecode(bytes) is { } it ? SealResponseCodec.Encode(it) : null),
        (new CopyRequest(Id, new NodeId(2), new Offset(300)).Encode(), static bytes => CopyRequest.TryDecode(bytes)?.Encode()),
        (new CopyResponse(CopyProgress.UnderWay, new Offset(200)).Encode(), static bytes => CopyResponse.TryDecode(bytes)?.Encode()),
        (new ConfirmLeaderRequest(Id, Epoch(4)).Encode(), static bytes => ConfirmLeaderRequest.TryDecode(bytes)?.Encode()),
        (new ContentRequest(Id).Encode(), static bytes => ContentRequest.TryDecode(bytes)?.Encode()),
        (ContentRequest.EncodeAnswer(Content),
            static bytes => ContentRequest.TryDecodeAnswer(bytes) is { } it ? ContentRequest.EncodeAnswer(it) : null),
        (new AgesRequest(Id, 1 << 20).Encode(), static bytes => AgesRequest.TryDecode(bytes)?.Encode()),
        (ReplicaAges.Encode(new ReplicaAges(
            new Offset(300),
            1 << 30,
            new Offset(200),
            [new StoredAge(new Offset(100), TimeSpan.FromHours(2)), new StoredAge(new Offset(250), TimeSpan.FromSeconds(5))])),
            static bytes => ReplicaAges.TryDecode(bytes) is { } it ? ReplicaAges.Encode(it) : null),
        (StatusRequest.Encode([new ConfirmLeaderRequest(Id, Epoch(4))]),
            static bytes => StatusRequest.TryDecode(bytes) is { } it ? StatusRequest.Encode(it) : null),
        (StatusRequest.EncodeResponse(
            [new ReplicaStatus(true, new(new Offset(200), new Offset(300), new Offset(100))), new ReplicaStatus(false, null)]),
            static bytes => StatusRequest.TryDecodeResponse(bytes) is { } it ? StatusRequest.EncodeResponse(it) : null),
        (new WatchRequest(WatchPurpose.Follower, 9, [new SegmentWatermark(Id, new Offset(200))]).Encode(),
            static bytes => WatchRequest.TryDecode(bytes)?.Encode()),
        (new WatchResponse(9, [new SegmentWatermark(Id, new Offset(300))]).Encode(),
            static bytes => WatchResponse.TryDecode(bytes)?.Encode()),
    ];

    [Fact]
    public void Requests_OfEveryKind_AreTheDocumentedBytes() =>
        Kinds.Select(kind => Convert.ToHexString(kind.Bytes)).ShouldBe(GoldenFile.Load("segment-requests.hex").Select(Convert.ToHexString));

    [Fact]
    public void Decode_WhatWasEncoded_IsTheSame() => Kinds.ShouldAllBe(kind => kind.Bytes.SequenceEqual(kind.Again(kind.Bytes)!));

    [Fact]
    public void Decode_FewerOrMoreBytes_IsRefused()
    {
        for (int i = 0; i < Kinds.Length; i++)
        {
            (byte[] bytes, Func<byte[], byte[]?> again) = Kinds[i];
            for (int length = 0; length < bytes.Length; length++)
            {
                again(bytes[..length]).ShouldBeNull($"{length} bytes of example {i + 1}");
            }

            if (i != CompleteExample)
            {
                again([.. bytes, 0]).ShouldBeNull($"one byte more than example {i + 1}");
            }
        }
    }

    [Fact]
    public void Decode_AnyByteChanged_GivesWhatHasTheSameBytesOrRefuses() => Prop.ForAll(
        ArbMap.Default.ArbFor<(int Example, int At, byte Value)>(),
        change =>
        {
            (byte[] example, Func<byte[], byte[]?> again) = Kinds[(int)((uint)change.Example % (uint)Kinds.Length)];
            byte[] bytes = [.. example];
            bytes[(int)((uint)change.At % (uint)bytes.Length)] = change.Value;
            (again(bytes) is not { } same || same.SequenceEqual(bytes)).ShouldBeTrue();
        }).ShouldHold();

    [Fact]
    public void ContentResponse_WithTimesThatItsCodeOmits_IsRejected()
    {
        byte[] bytes = ContentRequest.EncodeAnswer(Content);
        bytes[1] = 1;
        ContentRequest.TryDecodeAnswer(bytes).ShouldBeNull();
    }

    [Fact]
    public void Ages_TooLargeForADouble_KeepTheirMilliseconds()
    {
        (byte[] example, Func<byte[], byte[]?> again) = Kinds[AgesExample];
        byte[] bytes = [.. example];
        bytes[(int)(unchecked((uint)-3) % (uint)bytes.Length)] = 105;
        again(bytes).ShouldBe(bytes);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    [InlineData(11, 0x80)]
    [InlineData(15, 0x80)]
    [InlineData(19, 0x80)]
    public void Read_FieldOutOfItsRange_IsRefused(int at, byte value)
    {
        byte[] bytes = [.. Kinds[0].Bytes];
        bytes[at] = value;
        ReadRequest.TryDecode(bytes).ShouldBeNull();
    }
}
