namespace Walrus.Cluster;

/// <summary>Asks a node for entries of its copy of a segment. Bytes: docs/formats/segment-requests.md.</summary>
/// <param name="Segment">Which.</param>
/// <param name="From">The first offset that is wanted.</param>
/// <param name="Until">
/// What the asker vouches for, exclusive: a sealed end, or the length that a sealed replica named to its coordinator. Null asks for what is committed, as far
/// as the asked node knows.
/// </param>
/// <param name="BytesMax">About how much; the asked node gives no more than <see cref="Limits.SegmentPieceBytesMax"/> and one batch.</param>
internal readonly record struct ReadRequest(SegmentId Segment, Offset From, Offset? Until, int BytesMax)
{
    private const byte HasUntil = 1;
    private const byte StoredFlag = 2;

    private const int Bytes =
        SegmentWire.RequestBytes +
        sizeof(long) + // from
        sizeof(long) + // until
        sizeof(int); // bytes

    /// <summary>True for batches as they are stored, which may be compressed; else they come plain. To nodes of level 1 and above only.</summary>
    public bool AreStored { get; init; }

    public byte[] Encode()
    {
        SpanWriter writer = SegmentWire.Begin((byte)((Until is null ? 0 : HasUntil) | (AreStored ? StoredFlag : 0)), Bytes, out byte[] bytes);
        writer.Segment(Segment);
        writer.Int64(From.Value);
        writer.Int64(Until?.Value ?? 0);
        writer.Int32(BytesMax);
        return bytes;
    }

    /// <summary>Null when the bytes are no such request.</summary>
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
