using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Describes one partition's batches in a pack (an immutable data file), together called a run. Stored as a 96-byte row in the file's
/// footer (docs/internals/formats/pack.md).
/// </summary>
/// <param name="Partition">The partition id, by which rows are sorted.</param>
/// <param name="First">The first offset covered, including any offset gap before the first batch.</param>
/// <param name="Next">The end offset (exclusive).</param>
/// <param name="Position">The position of the first frame.</param>
/// <param name="Bytes">The size, including frame headers and padding.</param>
/// <param name="PlainBytes">The uncompressed size.</param>
/// <param name="Batches">The batch count.</param>
/// <param name="Entries">The entry count.</param>
/// <param name="MinTimestamp">The minimum timestamp. Approximate for batches copied unchanged.</param>
/// <param name="MaxTimestamp">The maximum timestamp.</param>
/// <param name="IndexPosition">The position of the sparse index.</param>
/// <param name="IndexItems">The number of index items, at least 1.</param>
/// <param name="IndexCrc">The CRC-32C of the index.</param>
internal readonly record struct PackRun(
    PartitionId Partition,
    Offset First,
    Offset Next,
    long Position,
    long Bytes,
    long PlainBytes,
    long Batches,
    long Entries,
    EntryTimestamp MinTimestamp,
    EntryTimestamp MaxTimestamp,
    long IndexPosition,
    int IndexItems,
    uint IndexCrc)
{
    /// <summary>The encoded size of one row in a data file's footer. Each row locates one partition's batches.</summary>
    public const int RowBytes = (4 * sizeof(uint)) + (10 * sizeof(long));

    /// <summary>
    /// The bytes of other records that lie between this partition's batches, in a journal file that is kept as long-term storage.
    /// </summary>
    public uint Between { get; init; }

    /// <summary>True if other records make up more than a third of the byte range that this partition's batches span.</summary>
    public bool IsInterleaved => Between > Bytes / 2;

    /// <summary>The file position after this partition's last batch.</summary>
    public long End => Position + Bytes + Between;

    /// <summary>The number of offsets from <see cref="First"/> to <see cref="Next"/> that have no entry.</summary>
    public long Holes => Next - First - Entries;

    /// <summary>The size in bytes of the sparse index over this partition's batches.</summary>
    public long IndexBytes => (long)IndexItems * PackIndexItem.ItemBytes;

    /// <summary>
    /// Parses one row of a data file's footer, which locates one partition's batches in that file. If the row contains a negative log
    /// offset, marks <paramref name="reader"/> as failed instead of throwing.
    /// </summary>
    internal static PackRun Read(ref SpanReader reader)
    {
        PartitionId partition = new(reader.UInt32());
        int indexItems = reader.Int32();
        PackRun run = new(
            partition,
            reader.Offset(),
            reader.Offset(),
            reader.Int64(),
            reader.Int64(),
            reader.Int64(),
            reader.Int64(),
            reader.Int64(),
            new EntryTimestamp(reader.Int64()),
            new EntryTimestamp(reader.Int64()),
            reader.Int64(),
            indexItems,
            reader.UInt32());
        return run with { Between = reader.UInt32() };
    }

    internal void Write(ref SpanWriter writer)
    {
        writer.UInt32(Partition.Value);
        writer.Int32(IndexItems);
        writer.Int64(First.Value);
        writer.Int64(Next.Value);
        writer.Int64(Position);
        writer.Int64(Bytes);
        writer.Int64(PlainBytes);
        writer.Int64(Batches);
        writer.Int64(Entries);
        writer.Int64(MinTimestamp.UnixMilliseconds);
        writer.Int64(MaxTimestamp.UnixMilliseconds);
        writer.Int64(IndexPosition);
        writer.UInt32(IndexCrc);
        writer.UInt32(Between);
    }
}
