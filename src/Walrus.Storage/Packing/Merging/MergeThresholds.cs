namespace Walrus.Storage.Packing.Merging;

/// <summary>
/// Thresholds for maintaining packs (immutable data files). <paramref name="PacksMin"/> is the minimum number of files per merge.
/// <paramref name="HoleBytesMin"/> is the minimum size of deleted data that justifies a rewrite.
/// </summary>
internal sealed record MergeThresholds(int PacksMin = MergeThresholds.PacksMergedMin, long HoleBytesMin = MergeThresholds.PackHoleBytesMin)
{
    /// <summary>Number of adjacent, similarly sized packs (immutable data files) that triggers a merge.</summary>
    public const int PacksMergedMin = 8;

    /// <summary>The number of packs (immutable data files) above which they are merged even if their data is not fragmented.</summary>
    public const int PacksLeftDefault = 1_024;

    /// <summary>Maximum size of a pack (an immutable data file) produced by merging.</summary>
    public const long MergedPackBytesMax = 4L * 1024 * 1024 * 1024;

    /// <summary>Percentage of deleted data at which a pack (an immutable data file) is rewritten.</summary>
    public const int PackDeadPercentMax = 50;

    /// <summary>Minimum size of deleted data in a data file that justifies a rewrite to free its disk space.</summary>
    public const int PackHoleBytesMin = 256 * 1024;

    /// <summary>
    /// The size from which merging would not help the readers of a partition's run. It is the size of a direct read, and reads of this size
    /// reach a cloud disk's bandwidth limit before its limit of operations.
    /// </summary>
    public const int LongRunBytesMin = 64 * 1024;

    /// <summary>The percentage of the packs' disk space that deleted data may take.</summary>
    public const int WastedPercentDefault = 10;

    /// <summary>Replaces <see cref="WastedPercentDefault"/> while the disk is nearly full.</summary>
    public const int WastedPercentWhenLow = 2;

    public int WastedPercentMax { get; init; } = WastedPercentDefault;

    /// <summary>The smallest range to deallocate. It covers the runs and extents that are long enough to stay unmerged.</summary>
    public long PunchedBytesMin => Math.Min(HoleBytesMin, ArchivePolicy.KeptStretchBytesMin);

    /// <summary>The number of packs (immutable data files) above which they are merged even if their data is not fragmented.</summary>
    public int PacksLeftMax { get; init; } = PacksLeftDefault;

    /// <summary>The disk space available for a merge.</summary>
    public long MergedBytesMax { get; init; } = MergedPackBytesMax;

    /// <summary>The disk space available for rewriting a mostly deleted pack.</summary>
    public long RewrittenBytesMax { get; init; } = long.MaxValue;

    /// <summary>True if so much of a pack (an immutable data file) is deleted data that rewriting the rest is worthwhile.</summary>
    public bool IsMostlyDead(in PackStats pack) =>
        pack.DeadBytes >= HoleBytesMin && pack.DeadBytes * 100 >= pack.Bytes * PackDeadPercentMax;

    /// <summary>True if deleted data takes too much of the disk space of all packs.</summary>
    public bool AreWasteful(IReadOnlyList<PackStats> packs) =>
        packs.Sum(static pack => pack.WastedBytes) * 100 > packs.Sum(static pack => pack.AllocatedBytes) * WastedPercentMax;

    /// <summary>True if a pack has more than its share of deleted data. That limits what a rewrite copies for each byte it frees.</summary>
    public bool IsWasteful(in PackStats pack) =>
        pack.WastedBytes >= HoleBytesMin && pack.WastedBytes * 100 > pack.AllocatedBytes * WastedPercentMax;
}
