namespace Walrus.Cluster;

/// <summary>What a node says about the copy that it was asked for.</summary>
internal enum CopyFate : byte
{
    /// <summary>Record batches follow.</summary>
    Batches = 0,

    /// <summary>There is nothing at that place, or not yet.</summary>
    AtEnd = 1,

    /// <summary>The node has no copy.</summary>
    NoCopy = 2,

    /// <summary>The copy cannot be read.</summary>
    Unreadable = 3,
}

/// <summary>The beginning of an answer to <see cref="ReadRequest"/>, before the batches, and all of one to <see cref="WaitRequest"/>.</summary>
/// <param name="Fate">What there is.</param>
/// <param name="Committed">Of the copy there; zero when there is none.</param>
/// <param name="End">Of the copy there; zero when there is none.</param>
internal readonly record struct CopyHeader(CopyFate Fate, Offset Committed, Offset End)
{
    /// <summary>Its length; batches follow it.</summary>
    public const int Bytes =
        SegmentWire.HeaderBytes +
        sizeof(long) + // committed
        sizeof(long); // end

    public byte[] Encode() => SegmentWire.Answer((byte)Fate, Committed.Value, End.Value);

    /// <summary>Null when the bytes do not begin so, or something follows that has no place there.</summary>
    public static CopyHeader? TryDecode(ReadOnlySpan<byte> bytes)
    {
        SpanReader reader = SegmentWire.Open(bytes, (byte)CopyFate.Unreadable, out byte code);
        CopyHeader header = new((CopyFate)code, reader.Offset(), reader.Offset());
        return !reader.IsFailed && (header.Fate == CopyFate.Batches) == (reader.Remaining > 0) ? header : null;
    }
}
