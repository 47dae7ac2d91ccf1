using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// The footer of a pack (an immutable data file), which locates each partition's batches: u32 row count, u32 zero, then one
/// <see cref="PackRun"/> row per partition. Its checksum is in the file's trailer and in the journal record that adds the pack to the
/// store.
/// </summary>
internal static class PackFooter
{
    /// <summary>The size of the footer's fixed prefix: the partition count and a zero field.</summary>
    public const int HeadBytes = 2 * sizeof(uint);

    /// <summary>The minimum size of one partition's data in a pack file: a frame header and a batch header.</summary>
    private const int RunBytesMin = RecordFrame.Bytes + BatchHeader.Bytes;

    public static byte[] Encode(IReadOnlyList<PackRun> runs)
    {
        byte[] footer = new byte[checked(HeadBytes + (runs.Count * PackRun.RowBytes))];
        SpanWriter writer = new(footer);
        writer.UInt32((uint)runs.Count);
        writer.UInt32(0);
        foreach (PackRun run in runs)
        {
            run.Write(ref writer);
        }

        return footer;
    }

    /// <summary>
    /// Parses the footer. Returns null unless the partitions' batches, the indexes and the footer are contiguous and inside the file.
    /// <paramref name="retainedBytes"/> is the size of the journal file that holds the batches of an index-only pack.
    /// </summary>
    public static PackRun[]? TryDecode(ReadOnlySpan<byte> footer, long footerPosition, long? retainedBytes = null)
    {
        SpanReader reader = new(footer);
        uint count = reader.UInt32();
        uint zero = reader.UInt32();
        if (reader.IsFailed || zero != 0 || (long)count * PackRun.RowBytes != reader.Remaining)
        {
            return null;
        }

        PackRun[] runs = new PackRun[count];
        for (int i = 0; i < runs.Length; i++)
        {
            runs[i] = PackRun.Read(ref reader);
        }

        return reader.IsComplete && AreInPlace(runs, footerPosition, retainedBytes) ? runs : null;
    }

    private static bool AreInPlace(PackRun[] runs, long footerPosition, long? retainedBytes)
    {
        long at = PackHeader.Bytes;
        PartitionId before = PartitionId.None;
        foreach (PackRun run in runs)
        {
            bool isInPlace = retainedBytes is { } retained
                ? run.Position >= HeaderBlock.Bytes && run.Position <= retained && run.Bytes <= retained && run.End <= retained
                : run.Position == at
                    && run.Bytes <= footerPosition - at
                    && run.Between == 0
                    && (run.IndexItems - 1L) * PackIndexItem.StrideBytes < run.Bytes;
            if (run.Partition <= before || !isInPlace || !IsPossible(run))
            {
                return false;
            }

            before = run.Partition;
            at = retainedBytes is null ? run.End : at;
        }

        foreach (PackRun run in runs)
        {
            if (run.IndexPosition != at || run.IndexBytes > footerPosition - at)
            {
                return false;
            }

            at += run.IndexBytes;
        }

        return at == footerPosition;
    }

    private static bool IsPossible(in PackRun run) =>
        run.Bytes >= RunBytesMin
        && run.Bytes % RecordFrame.Alignment == 0
        && run.PlainBytes >= run.Bytes
        && run.First < run.Next
        && run.Batches >= 1
        && run.Entries >= run.Batches
        && run.Entries <= run.Next - run.First
        && run.MinTimestamp <= run.MaxTimestamp
        && run.IndexItems >= 1
        && run.IndexItems <= run.Batches;
}
