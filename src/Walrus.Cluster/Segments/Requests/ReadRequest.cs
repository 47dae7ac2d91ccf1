using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Reads records from a replica (docs/internals/formats/segment-requests.md).</summary>
/// <param name="Segment">The segment to read.</param>
/// <param name="From">The first offset.</param>
/// <param name="Until">A known sealed or fenced end offset, or null to read up to the high watermark.</param>
/// <param name="BytesMax">The approximate size limit, capped at <see cref="PortableSegment.PieceBytesMax"/>.</param>
internal readonly record struct ReadRequest(SegmentId Segment, Offset From, Offset? Until, int BytesMax)
{
    private const byte HasUntil = 1;
    private const byte StoredFlag = 2;

    private const int Bytes =
        SegmentWire.RequestBytes +
        sizeof(long) + // from
        sizeof(long) + // until
        sizeof(int); // bytes

    /// <summary>Returns batches as stored, without decompressing them.</summary>
    public bool AreStored { get; init; }

    public byte[] Encode()
    {
        SpanWriter writer =
            SegmentWire.Begin((byte)((Until is null ? 0 : HasUntil) | (AreStored ? StoredFlag : 0)), Bytes, out byte[] bytes);
        writer.Segment(Segment);
        writer.Int64(From.Value);
        writer.Int64(Until?.Value ?? 0);
        writer.Int32(BytesMax);
        return bytes;
    }

    public static ReadRequest? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, HasUntil | StoredFlag, out byte flags);
        bool hasUntil = (flags & HasUntil) != 0;
        SegmentId segment = reader.Segment();
        Offset from = reader.Offset();
        Offset until = reader.Offset();
        int bytesMax = reader.Int32(int.MaxValue);
        ReadRequest request = new(segment, from, hasUntil ? until : null, bytesMax) { AreStored = (flags & StoredFlag) != 0 };
        return reader.IsComplete && (hasUntil || until == Offset.Zero) ? request : null;
    }
}
