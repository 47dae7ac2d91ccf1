using Walrus.Storage.Format;

namespace Walrus.Storage.Packing.Merging;

/// <summary>
/// Selects packs to replace: first fully deleted packs, then mostly deleted or corrupt ones, then the most wasteful one while the store has
/// too much deleted data, then adjacent packs of similar size (size-tiered merging). Merging only adjacent packs keeps each partition's
/// offsets contiguous.
/// </summary>
internal static class MergePlan
{
    /// <summary>Data files are worth merging if at least this fraction (1/n) of their data lies in small per-partition pieces.</summary>
    private const int PackShortRunShare = 16;

    /// <summary>
    /// Returns the packs (immutable data files) whose entries are all deleted, but no more than one journal record can list.
    /// </summary>
    public static IReadOnlyList<PackId> Dead(IReadOnlyList<PackStats> packs) =>
        [.. packs.Where(pack => pack.LiveBytes <= 0).Select(pack => pack.Id).Take(PacksReplacedBody.MergedMax)];

    /// <summary>
    /// Returns the next packs to merge or rewrite, if any. <paramref name="packs"/> must be oldest first and contain no fully deleted pack.
    /// </summary>
    public static IReadOnlyList<PackId> Next(IReadOnlyList<PackStats> packs, MergeThresholds bounds)
    {
        PackStats[] rewritable = [.. packs.Where(pack => !pack.IsSetAside && pack.LiveBytes <= bounds.RewrittenBytesMax)];
        foreach (PackStats pack in rewritable)
        {
            if (pack.HasCorruptIndex || bounds.IsMostlyDead(pack))
            {
                return [pack.Id];
            }
        }

        PackStats[] wasteful = bounds.AreWasteful(packs) ? [.. rewritable.Where(pack => bounds.IsWasteful(pack))] : [];
        return wasteful.Length > 0
            ? [wasteful.MaxBy(static pack => (double)pack.WastedBytes / pack.AllocatedBytes).Id]
            : CheapestMerge(packs, bounds);
    }

    private static IReadOnlyList<PackId> CheapestMerge(IReadOnlyList<PackStats> packs, MergeThresholds bounds)
    {
        (int First, int Count) best = default;
        long bestBytes = long.MaxValue;
        for (int first = 0; first < packs.Count; first++)
        {
            (int count, long bytes) = LongestFrom(packs, first, Math.Min(bounds.MergedBytesMax, MergeThresholds.MergedPackBytesMax));
            if (count >= bounds.PacksMin
                && bytes < bestBytes
                && (packs.Count > bounds.PacksLeftMax || HaveShortRuns(packs.Skip(first).Take(count), bytes)))
            {
                (best, bestBytes) = ((first, count), bytes);
            }
        }

        return [.. Enumerable.Range(best.First, best.Count).Select(i => packs[i].Id)];
    }

    private static bool HaveShortRuns(IEnumerable<PackStats> packs, long bytes) =>
        (bytes - packs.Sum(pack => pack.LongRunBytes)) * PackShortRunShare >= bytes;

    /// <summary>
    /// Returns the count and undeleted size of the longest sequence of packs, starting at index <paramref name="first"/>, that can be
    /// merged. No pack in the sequence may be larger than all the others combined, which limits write amplification.
    /// </summary>
    private static (int Count, long Bytes) LongestFrom(IReadOnlyList<PackStats> packs, int first, long bytesMax)
    {
        long bytes = 0;
        long largest = 0;
        (int Count, long Bytes) longest = default;
        for (int i = first; i < packs.Count && i - first < PacksReplacedBody.MergedMax && !packs[i].IsSetAside; i++)
        {
            bytes += packs[i].LiveBytes;
            largest = Math.Max(largest, packs[i].LiveBytes);
            if (bytes > bytesMax)
            {
                break;
            }

            if (largest <= bytes - largest)
            {
                longest = (i - first + 1, bytes);
            }
        }

        return longest;
    }
}
