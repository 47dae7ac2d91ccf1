namespace Walrus.Cluster;

/// <summary>How large and how young a sealed segment is: never changes.</summary>
/// <param name="Bytes">What a copy takes, about.</param>
/// <param name="Newest">The time of its last entry.</param>
internal readonly record struct SegmentSize(long Bytes, EntryTimestamp Newest)
{
    /// <summary>The answer of a node; null when it has no whole copy.</summary>
    public static byte[] Encode(SegmentSize? size) =>
        SegmentWire.Answer(size is null ? (byte)0 : (byte)1, size?.Bytes ?? 0, size?.Newest.UnixMilliseconds ?? 0);

    /// <summary>False when the bytes are no such answer.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out SegmentSize? size)
    {
        SpanReader reader = SegmentWire.Open(bytes, 1, out byte code);
        bool isWhole = code == 1;
        long length = reader.Number();
        EntryTimestamp newest = new(reader.Int64());
        size = isWhole ? new SegmentSize(length, newest) : null;
        return reader.IsComplete && (isWhole || (length == 0 && newest == default));
    }
}
