using System.ComponentModel;

namespace Walrus;

/// <summary>Binary search in what is sorted by offset, position or partition.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Sorted
{
    /// <summary>Whether an item lies before the place that is searched.</summary>
    public delegate bool IsBefore<T, in TKey>(in T item, TKey key);

    /// <summary>The index of the first item that does not lie before <paramref name="key"/>; the count when all do.</summary>
    public static int Find<T, TKey>(ReadOnlySpan<T> items, TKey key, IsBefore<T, TKey> isBefore)
    {
        int low = 0;
        int high = items.Length;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = isBefore(items[middle], key) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
