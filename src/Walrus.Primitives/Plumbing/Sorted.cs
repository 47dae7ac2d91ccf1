namespace Walrus;

/// <summary>Binary search over sorted spans.</summary>
internal static class Sorted
{
    /// <summary>Returns true if the item sorts before the key.</summary>
    public delegate bool IsBefore<T, in TKey>(in T item, TKey key);

    /// <summary>
    /// Returns the lower bound: the index of the first item not less than <paramref name="key"/>, or the length if there is none.
    /// </summary>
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
