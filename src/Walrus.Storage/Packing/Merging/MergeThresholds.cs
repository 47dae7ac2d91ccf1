namespace Walrus.Storage.Packing.Merging;

/// <summary>Pack maintenance thresholds: the minimum packs per merge, and the minimum deleted bytes for a rewrite or hole punch.</summary>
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
