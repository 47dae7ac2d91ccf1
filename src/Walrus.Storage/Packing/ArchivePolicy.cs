using Walrus.Storage.Journal;

namespace Walrus.Storage.Packing;

/// <summary>
/// Statistics of a full journal file. <paramref name="Stretches"/> is the number of contiguous byte ranges that each hold batches of only
/// one partition.
/// </summary>
internal readonly record struct JournalFileStats(long FileBytes, long LiveBytes, int Batches, int Stretches, int Partitions)
{
    /// <summary>
    /// True if a log truncation removed entries whose bytes are still in the journal file. Such a file is always rewritten.
    /// </summary>
    public bool WasCut { get; init; }

    public bool Compresses { get; init; }

    /// <summary>True if appends are blocked, or about to block, on journal space.</summary>
    public bool IsLate { get; init; }
}

/// <summary>
/// Thresholds for keeping a full journal file as long-term storage instead of rewriting it: the minimum average size of its contiguous
/// single-partition ranges, and of its batches.
/// </summary>
internal sealed record ArchiveThresholds(
    int StretchBytesMin = ArchivePolicy.KeptStretchBytesMin, int BatchBytesMin = ArchiveThresholds.KeptBatchBytesMin)
{
    /// <summary>
    /// Minimum average batch size for a full journal file to be kept as long-term storage. With smaller batches, rewriting the file to
    /// merge them is worthwhile.
    /// </summary>
    public const int KeptBatchBytesMin = 512;

    /// <summary>
    /// Minimum percentage of live data for a full journal file to be kept as long-term storage instead of being rewritten.
    /// </summary>
    private const int KeptLivePercentMin = 50;

    /// <summary>
    /// The percentage of a full journal file that must be undeleted entries for the file to be kept instead of rewritten.
    /// </summary>
    public int LivePercentMin { get; init; } = KeptLivePercentMin;

    /// <summary>
    /// Applies while appends wait for journal space. If a full journal file's runs of data for one partition average at least this many
    /// bytes, the file is kept as it is. This saves copying it to a new file sorted by partition.
    /// </summary>
    public int LateStretchBytesMin { get; init; } = ArchivePolicy.KeptLateStretchBytesMin;

    /// <summary>The least rate of a bulk load. Below it, writing each record twice takes little of any disk's bandwidth.</summary>
    public long BulkBytesPerSecondMin { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// The least mean size of a bulk load's flushes. A flush into new blocks also writes several blocks of file system metadata, which
    /// costs more than writing a smaller flush twice.
    /// </summary>
    public int BulkFlushBytesMin { get; init; } = 16 * 1024;

    /// <summary>The least size of a journal file that is worth replacing, which takes several flushes.</summary>
    public long BulkFileBytesMin { get; init; } = 8 * 1024 * 1024;
}

/// <summary>
/// Decides whether to keep a full journal file as long-term storage, or to rewrite it as a pack (an immutable file sorted by partition).
/// Keeping the file avoids write amplification. Rewriting speeds up reads of small, interleaved batches.
/// </summary>
internal static class ArchivePolicy
{
    /// <summary>
    /// A full journal file is kept as long-term storage, instead of being rewritten in partition order, only if its contiguous
    /// single-partition ranges average at least this many bytes.
    /// </summary>
    public const int KeptStretchBytesMin = 16 * 1024;

    /// <summary>
    /// The lower threshold that replaces <see cref="KeptStretchBytesMin"/> while appends wait for journal space, so that more journal files
    /// are kept instead of being rewritten.
    /// </summary>
    public const int KeptLateStretchBytesMin = 8 * 1024;

    /// <summary>
    /// While appends wait for journal space, a full journal file with up to this many partitions is kept as long-term storage instead of
    /// being rewritten, however fragmented it is.
    /// </summary>
    private const int KeptLatePartitionsMax = 4;

    /// <summary>True if saving the second write of each record matters more than the cheaper flushes of a recycled file.</summary>
    public static bool IsBulk(in JournalLoad load, ArchiveThresholds bounds) =>
        load.FileBytes >= bounds.BulkFileBytesMin
        && load.WrittenBytes >= (long)load.Flushes * bounds.BulkFlushBytesMin
        && load.WrittenBytes >= load.Duration.TotalSeconds * bounds.BulkBytesPerSecondMin;

    /// <summary>
    /// Returns true to keep a full journal file as long-term storage, or false to copy its entries to a new file sorted by partition.
    /// </summary>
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
                || (file.Partitions <= KeptLatePartitionsMax && stretchBytes >= bounds.BatchBytesMin)
            : !file.Compresses && stretchBytes >= bounds.StretchBytesMin && file.LiveBytes / file.Batches >= bounds.BatchBytesMin;
    }
}
