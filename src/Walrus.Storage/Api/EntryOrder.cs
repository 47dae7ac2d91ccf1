namespace Walrus.Storage;

/// <summary>Finds entries by offset in lists of consecutive entries.</summary>
internal static class EntryOrder
{
    /// <summary>
    /// Returns the index of the first entry at or after offset <paramref name="at"/>, or the entry count if there is none. The offsets in
    /// <paramref name="entries"/> must be ascending.
    /// </summary>
    public static int Find(IReadOnlyList<Entry> entries, Offset at)
    {
        ArgumentNullException.ThrowIfNull(entries);
        int low = 0;
        int high = entries.Count;
        if (high > 0 && at - entries[0].Offset is >= 0 and var distance && distance < high && entries[(int)distance].Offset == at)
        {
            return (int)distance; // Fast path: the offsets have no gaps.
        }

        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = entries[middle].Offset < at ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
