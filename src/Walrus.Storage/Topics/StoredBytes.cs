using Walrus.Storage.Format;

namespace Walrus.Storage.Topics;

/// <summary>Computes start offsets for size-based retention.</summary>
internal static class StoredBytes
{
    /// <summary>
    /// Returns the highest log start offset that would still keep at least <paramref name="bytesMax"/> bytes of the partition, rounded down
    /// to an indexed offset.
    /// </summary>
    public static Offset FirstWithin(PartitionIndex index, long bytesMax)
    {
        while (true)
        {
            PartitionLayout layout = index.View(Visibility.Written, out _);
            try
            {
                return FirstWithin(index, layout, bytesMax);
            }
            catch (Exception fault) when (fault is StorageException or ObjectDisposedException && !ReferenceEquals(index.Layout, layout))
            {
                // A pack was merged or deleted while its index was read. Retry with the current layout.
            }
        }
    }

    private static Offset FirstWithin(PartitionIndex index, PartitionLayout layout, long bytesMax)
    {
        long excess = layout.Packed.Sum(BytesOf) + layout.Journaled.Sum(run => run.Bytes) - bytesMax;
        Offset at = index.Start;
        foreach (PackedRun packed in layout.Packed)
        {
            if (excess <= 0)
            {
                return Offset.Max(packed.First, index.Start);
            }

            long bytes = BytesOf(packed);
            if (excess < bytes)
            {
                return Offset.Max(Offset.Min(packed.Pack.SeekBytes(packed.Run, excess), packed.Next), index.Start);
            }

            excess -= bytes;
            at = packed.Next;
        }

        foreach (JournalRun run in layout.Journaled)
        {
            foreach (BatchSlot slot in run.Slots)
            {
                int bytes = RecordFrame.PaddedBytes(slot.RecordBytes);
                if (excess < bytes)
                {
                    return Offset.Max(slot.Base, index.Start);
                }

                excess -= bytes;
                at = slot.Next;
            }
        }

        // Return the end of the data counted above, not the current log end, so that entries appended in the meantime are kept.
        return Offset.Max(at, index.Start);
    }

    /// <summary>
    /// Returns the size of a partition's batches in one pack file, without truncated data and rounded down. May read the file's index.
    /// </summary>
    private static long BytesOf(PackedRun run) => run.Next < run.Run.Next ? run.Pack.BytesBefore(run.Run, run.Next) : run.Run.Bytes;
}
