using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// An item of a partition's sparse index in a pack file, written about every <see cref="StrideBytes"/> bytes: <c>i64 base
/// offset, i64 position, i64 max timestamp</c>. If the batches stay in a journal file, each item describes one contiguous byte range
/// instead: <c>i64 base offset, u32 position, u32 length, i64 max timestamp</c>.
/// </summary>
internal readonly record struct PackIndexItem(Offset Base, long Position, EntryTimestamp MaxTimestamp)
{
    /// <summary>Bytes between the items of the sparse offset index in a pack (an immutable data file).</summary>
    public const int StrideBytes = 64 * 1024;

    /// <summary>The encoded size of one sparse index item.</summary>
    public const int ItemBytes = 3 * sizeof(long);

    /// <summary>
    /// For batches that stay in a journal file kept as long-term storage, the length of the byte range that this index item describes.
    /// Otherwise 0.
    /// </summary>
    public uint Bytes { get; init; }

    public long End => Position + Bytes;

    /// <summary>
    /// Parses one item of a data file's sparse offset index. If its log offset is negative, marks <paramref name="reader"/> as failed
    /// instead of throwing.
    /// </summary>
    internal static PackIndexItem Read(ref SpanReader reader, bool isRetained)
    {
        Offset first = reader.Offset();
        long place = reader.Int64();
        EntryTimestamp latest = new(reader.Int64());
        return isRetained
            ? new PackIndexItem(first, (uint)place, latest) { Bytes = (uint)(place >>> 32) }
            : new PackIndexItem(first, place, latest);
    }

    internal void Write(ref SpanWriter writer)
    {
        writer.Int64(Base.Value);
        writer.Int64(((long)Bytes << 32) | Position);
        writer.Int64(MaxTimestamp.UnixMilliseconds);
    }
}
