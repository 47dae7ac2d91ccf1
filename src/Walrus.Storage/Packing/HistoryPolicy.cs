namespace Walrus.Storage.Packing;

/// <summary>What decides how a full journal file becomes history.</summary>
/// <param name="FileBytes">Its length.</param>
/// <param name="LiveBytes">Bytes of the batches in it that are still readable.</param>
/// <param name="Batches">How many.</param>
/// <param name="Stretches">In how many places they lie, counted for each partition by itself: one for batches that follow one another.</param>
/// <param name="Partitions">How many partitions have any.</param>
internal readonly record struct HistoryFacts(long FileBytes, long LiveBytes, int Batches, int Stretches, int Partitions)
{
    /// <summary>Entries in it were taken back.</summary>
    public bool WasCut { get; init; }

    /// <summary>Packs are compressed.</summary>
    public bool Compresses { get; init; }

    /// <summary>Appends wait, or are about to, until a file of the ring is free.</summary>
    public bool IsLate { get; init; }
}

/// <summary>From which sizes on a journal file is good history as it is. Tests have small ones.</summary>
/// <param name="StretchBytesMin">Mean length of a stretch from which on reading one partition costs little more than from a pack.</param>
/// <param name="BatchBytesMin">Mean size of a batch from which on little would be gained by joining them.</param>
internal sealed record HistoryBounds(int StretchBytesMin = Limits.KeptStretchBytesMin, int BatchBytesMin = Limits.KeptBatchBytesMin)
{
    /// <summary>How much of the file its live entries must take, in percent.</summary>
    public int LivePercentMin { get; init; } = Limits.KeptLivePercentMin;

    /// <summary>The mean length of a stretch that is enough while appends wait.</summary>
    public int LateStretchBytesMin { get; init; } = Limits.KeptLateStretchBytesMin;
}

/// <summary>
/// Whether a full journal file is kept as it is, or its entries are written again into a pack, sorted and joined. Pure. Writing everything once is what a fast
/// writer gains; many partitions with small batches gain more from a pack.
/// </summary>
internal static class HistoryPolicy
{
    /// <summary>True when the file is to be kept.</summary>
    public static bool Keeps(in HistoryFacts file, HistoryBounds bounds)
    {
        // What is hardly filled with entries costs little to write again, and would take the room of a whole file for ever.
        if (file.WasCut || file.Batches == 0 || file.LiveBytes < file.FileBytes / 100 * bounds.LivePercentMin)
        {
            return false;
        }

        long stretchBytes = file.LiveBytes / file.Stretches;
        return file.IsLate
            ? stretchBytes >= bounds.LateStretchBytesMin || (file.Partitions <= Limits.KeptLatePartitionsMax && stretchBytes >= bounds.BatchBytesMin)
            : !file.Compresses && stretchBytes >= bounds.StretchBytesMin && file.LiveBytes / file.Batches >= bounds.BatchBytesMin;
    }
}
