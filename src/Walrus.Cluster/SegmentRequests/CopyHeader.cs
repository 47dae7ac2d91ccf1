namespace Walrus.Cluster;

/// <summary>The status of a replica read.</summary>
internal enum CopyFate : byte
{
    /// <summary>Record batches follow.</summary>
    Batches = 0,

    /// <summary>No records are available at the offset.</summary>
    AtEnd = 1,

    /// <summary>The node has no replica of the segment.</summary>
    NoCopy = 2,

    /// <summary>The replica is unreadable.</summary>
    Unreadable = 3,
}

/// <summary>
/// The response header for a <see cref="ReadRequest"/> or <see cref="WaitRequest"/>: the status, high watermark and log end. The offsets
/// are zero without a replica.
/// </summary>
internal readonly record struct CopyHeader(CopyFate Fate, Offset Committed, Offset End)
{
    /// <summary>The header size. The batches follow.</summary>
    public const int Bytes =
        SegmentWire.HeaderBytes +
        sizeof(long) + // committed
        sizeof(long); // end

    public byte[] Encode() => SegmentWire.Answer((byte)Fate, Committed.Value, End.Value);

    /// <summary>Returns null if the header is malformed, or if the presence of batches contradicts the status.</summary>
    public static CopyHeader? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, (byte)CopyFate.Unreadable, out byte code);
        CopyHeader header = new((CopyFate)code, reader.Offset(), reader.Offset());
        return !reader.IsFailed && (header.Fate == CopyFate.Batches) == (reader.Remaining > 0) ? header : null;
    }
}
