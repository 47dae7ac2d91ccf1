namespace Walrus.Cluster;

/// <summary>How large and how young a sealed segment is: never changes. Only older builds ask for it, and read it.</summary>
/// <param name="Bytes">What a copy takes, about.</param>
/// <param name="Newest">The time of its last entry.</param>
internal readonly record struct SegmentSize(long Bytes, EntryTimestamp Newest)
{
    /// <summary>The answer of a node; null when it has no whole copy.</summary>
    public static byte[] Encode(SegmentSize? size) =>
        SegmentWire.Answer(size is null ? (byte)0 : (byte)1, size?.Bytes ?? 0, size?.Newest.UnixMilliseconds ?? 0);
}
