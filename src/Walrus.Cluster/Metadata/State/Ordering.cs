using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Sets in the metadata have one form only: in ascending order.</summary>
internal static class Ordering
{
    /// <summary>True when each key is above the one before it, so that none comes twice.</summary>
    public static bool AscendBy<T, TKey>(this ImmutableArray<T> items, Func<T, TKey> key)
        where TKey : IComparable<TKey>
    {
        for (int i = 1; i < items.Length; i++)
        {
            if (key(items[i]).CompareTo(key(items[i - 1])) <= 0)
            {
                return false;
            }
        }

        return true;
    }
}
