using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// One item of a run's sparse index: the stretch from one batch to the next item's. The first item is the run's first batch, then the first
/// batch that begins at least <see cref="Limits.PackIndexStrideBytes"/> further on, and so on.
/// 24 bytes: <c>i64 base offset, i64 file position, i64 latest time in the stretch</c>. Of a kept journal file, where a partition's batches need not lie side
/// by side, an item stands for <see cref="Bytes"/> that do: <c>i64 base offset, u32 file position, u32 bytes, i64 latest time</c>.
/// </summary>
internal readonly record struct PackIndexItem(Offset Base, long Position, EntryTimestamp MaxTimestamp)
{
    /// <summary>Bytes of an item itself.</summary>
    public const int ItemBytes = 3 * sizeof(long);

    /// <summary>Bytes of the batches that it stands for; 0 in a pack that has its batches itself, where it stands for all before the next item's.</summary>
    public uint Bytes { get; init; }

    /// <summary>The byte after them.</summary>
    public long End => Position + Bytes;

    /// <summary>Reads an item; a negative offset fails the reader.</summary>
    internal static PackIndexItem Read(ref SpanReader reader, bool isKept)
    {
        Offset first = reader.Offset();
        long place = reader.Int64();
        EntryTimestamp latest = new(reader.Int64());
        return isKept
            ? new PackIndexItem(first, (uint)place, latest) { Bytes = (uint)(place >>> 32) }
            : new PackIndexItem(first, place, latest);
    }

    /// <summary>Writes an item.</summary>
    internal void Write(ref SpanWriter writer)
    {
        writer.Int64(Base.Value);
        writer.Int64(((long)Bytes << 32) | Position);
        writer.Int64(MaxTimestamp.UnixMilliseconds);
    }
}
