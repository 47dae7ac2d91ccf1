namespace Walrus.Storage.Packing;

/// <summary>Statistics of a full journal file. <paramref name="Stretches"/> counts contiguous single-partition extents.</summary>
internal readonly record struct JournalFileStats(long FileBytes, long LiveBytes, int Batches, int Stretches, int Partitions)
{
    /// <summary>True if the file contains truncated entries.</summary>
    public bool WasCut { get; init; }

    public bool Compresses { get; init; }

    /// <summary>True if appends are blocked, or about to block, on journal space.</summary>
    public bool IsLate { get; init; }
}

/// <summary>Thresholds for retaining a journal file: the minimum average extent size and batch size.</summary>
internal sealed record ArchiveThresholds(int StretchBytesMin = Limits.KeptStretchBytesMin, int BatchBytesMin = Limits.KeptBatchBytesMin)
{
    /// <summary>How much of the file its live entries must take, in percent.</summary>
    public int LivePercentMin { get; init; } = Limits.KeptLivePercentMin;

    /// <summary>The minimum average extent size while appends are blocked.</summary>
    public int LateStretchBytesMin { get; init; } = Limits.KeptLateStretchBytesMin;
}

/// <summary>
/// Decides whether to retain a full journal file or rewrite it as a pack. Retaining avoids write amplification. Rewriting speeds up reads
/// of small, interleaved batches.
/// </summary>
internal static class ArchivePolicy
{
    /// <summary>True to retain the file, false to rewrite it.</summary>
    public static bool Keeps(in JournalFileStats file, ArchiveThresholds bounds)
    {
        // A mostly empty file is cheap to rewrite and wasteful to retain.
        if (file.WasCut || file.Batches == 0 || file.LiveBytes < file.FileBytes / 100 * bounds.LivePercentMin)
        {
            return false;
        }

        long stretchBytes = file.LiveBytes / file.Stretches;
        return file.IsLate
            ? stretchBytes >= bounds.LateStretchBytesMin
                || (file.Partitions <= Limits.KeptLatePartitionsMax && stretchBytes >= bounds.BatchBytesMin)
            : !file.Compresses && stretchBytes >= bounds.StretchBytesMin && file.LiveBytes / file.Batches >= bounds.BatchBytesMin;
    }
}
