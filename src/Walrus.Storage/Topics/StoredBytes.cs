using Walrus.Storage.Format;

namespace Walrus.Storage.Topics;

/// <summary>
/// How many bytes a partition's entries take as they are stored, frames included. Of what lies in the middle of a run, whole stretches of it.
/// </summary>
internal static class StoredBytes
{
    /// <summary>
    /// The latest offset from which on at least <paramref name="bytesMax"/> are kept, or a stretch of a run earlier; the start when there are no more.
    /// </summary>
    public static Offset FirstWithin(PartitionIndex index, long bytesMax)
    {
        PartitionLayout layout = index.View(Visibility.Written, out _);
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

        // Past what was counted, not the present end: what was appended meanwhile stays.
        return Offset.Max(at, index.Start);
    }

    /// <summary>
    /// Without what was cut, which would else count against what is left. A stretch less rather than more; reads the index of a run that was cut.
    /// </summary>
    private static long BytesOf(PackedRun run) => run.Next < run.Run.Next ? run.Pack.BytesBefore(run.Run, run.Next) : run.Run.Bytes;
}
