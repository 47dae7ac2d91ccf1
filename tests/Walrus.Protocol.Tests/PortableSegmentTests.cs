using Walrus.Testing;

namespace Walrus.Protocol.Tests;

/// <summary>The file that backups are made of: what is written is the documented bytes, and no damage passes.</summary>
public sealed class PortableSegmentTests
{
    private static readonly PortableSegment Segment = new(
        new Guid("60a1a2a3-a4a5-a6a7-a8a9-aaabacadaeaf"),
        new PartitionNumber(2),
        new SegmentNumber(3),
        new SegmentEpoch(5),
        new Offset(1001));

    private static byte[] Golden => GoldenFile.Load("portable-segment.hex");

    [Fact]
    public void Builder_OfASmallSegment_GivesTheDocumentedBytes()
    {
        Convert.ToHexString(FileOf(Segment, GoldenFile.Load("kafka-batch.hex"))).ShouldBe(Convert.ToHexString(Golden));
        Segment.FileName(new Offset(1003)).ShouldBe("2-3.5-1001-1003.segment");
    }

    [Fact]
    public void File_WithAnyBitChanged_IsFoundDamaged()
    {
        byte[] file = Golden;
        IsIntact(file).ShouldBeTrue();
        for (int bit = 0; bit < file.Length * 8; bit++)
        {
            file[bit / 8] ^= (byte)(1 << (bit % 8));
            IsIntact(file).ShouldBeFalse($"bit {bit}");
            file[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    [Fact]
    public void File_CutAnywhere_IsFoundDamaged()
    {
        byte[] file = Golden;
        Enumerable.Range(0, file.Length).Where(bytes => IsIntact(file.AsSpan(0, bytes))).ShouldBeEmpty();
    }

    [Fact]
    public void Builder_BatchesThatDoNotLeadOn_AreRefused()
    {
        byte[] batch = GoldenFile.Load("kafka-batch.hex");
        PortableSegmentBuilder builder = new(Segment);
        builder.TryAdd(batch).ShouldBeTrue();
        builder.TryAdd(batch).ShouldBeFalse("the same entries again");
        new PortableSegmentBuilder(Segment with { First = new Offset(1003) }).TryAdd(batch)
            .ShouldBeFalse("all of it before the first offset");
    }

    [Fact]
    public void Builder_OfManyBatches_IndexesOneInEach64KiB()
    {
        PortableSegmentBuilder builder = new(Segment with { First = Offset.Zero });
        for (int number = 0; number < 100; number++)
        {
            byte[] batch = RecordBatchWriter.Write([new BatchRecord(new byte[10_000])]);
            System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(batch, number);
            builder.TryAdd(batch).ShouldBeTrue();
        }

        byte[] tail = builder.Complete();
        PortableSegmentTrailer.TryRead(
            tail.AsSpan(tail.Length - PortableSegmentTrailer.Bytes),
            PortableSegment.HeaderBytes + builder.BatchBytes + tail.Length,
            out PortableSegmentTrailer trailer).ShouldBeTrue();
        (trailer.IndexCount, trailer.Entries, trailer.End).ShouldBe((15, 100, new Offset(100)));
    }

    private static byte[] FileOf(PortableSegment segment, byte[] batches)
    {
        byte[] header = new byte[PortableSegment.HeaderBytes];
        segment.Write(header);
        PortableSegmentBuilder builder = new(segment);
        builder.TryAdd(batches).ShouldBeTrue();
        return [.. header, .. batches, .. builder.Complete()];
    }

    /// <summary>As `backup verify` does it: the batches are followed once more.</summary>
    private static bool IsIntact(ReadOnlySpan<byte> file)
    {
        if (file.Length < PortableSegment.HeaderBytes + PortableSegmentTrailer.Bytes
            || !PortableSegment.TryRead(file, out PortableSegment segment)
            || !PortableSegmentTrailer.TryRead(file[^PortableSegmentTrailer.Bytes..], file.Length, out PortableSegmentTrailer trailer))
        {
            return false;
        }

        PortableSegmentBuilder builder = new(segment);
        return builder.TryAdd(file.Slice(PortableSegment.HeaderBytes, (int)trailer.BatchBytes))
            && file[(PortableSegment.HeaderBytes + (int)trailer.BatchBytes)..].SequenceEqual(builder.Complete());
    }
}
