using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Checks the canonical order of encoded sets.</summary>
internal static class Ordering
{
    /// <summary>True if the keys strictly increase.</summary>
    public static bool AscendBy<T, TKey>(this ImmutableArray<T> items, Func<T, TKey> key)
        where TKey : IComparable<TKey> =>
        items.Zip(items.Skip(1)).All(pair => key(pair.First).CompareTo(key(pair.Second)) < 0);
}
