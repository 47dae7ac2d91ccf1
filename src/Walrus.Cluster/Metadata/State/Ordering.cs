using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Sets in the metadata have one form only: in ascending order.</summary>
internal static class Ordering
{
    /// <summary>True when each key is above the one before it, so that none comes twice.</summary>
    public static bool AscendBy<T, TKey>(this ImmutableArray<T> items, Func<T, TKey> key)
        where TKey : IComparable<TKey> =>
        items.Zip(items.Skip(1)).All(pair => key(pair.First).CompareTo(key(pair.Second)) < 0);
}
