namespace Walrus.Storage.Packing.Merging;

/// <summary>
/// Thresholds for maintaining packs (immutable data files). <paramref name="PacksMin"/> is the minimum number of files per merge.
/// <paramref name="HoleBytesMin"/> is the minimum size of deleted data that justifies a rewrite or hole punching.
/// </summary>
internal sealed record MergeThresholds(int PacksMin = Limits.PacksMergedMin, long HoleBytesMin = Limits.PackHoleBytesMin)
{
    /// <summary>The number of packs (immutable data files) above which they are merged even if their data is not fragmented.</summary>
    public int PacksLeftMax { get; init; } = Limits.PacksLeftMax;

    /// <summary>The disk space available for a merge.</summary>
    public long MergedBytesMax { get; init; } = Limits.MergedPackBytesMax;

    /// <summary>The disk space available for rewriting a mostly deleted pack.</summary>
    public long RewrittenBytesMax { get; init; } = long.MaxValue;

    /// <summary>True if so much of a pack (an immutable data file) is deleted data that rewriting the rest is worthwhile.</summary>
    public bool IsMostlyDead(in PackStats pack) =>
        pack.DeadBytes >= HoleBytesMin && pack.DeadBytes * 100 >= pack.Bytes * Limits.PackDeadPercentMax;
}
