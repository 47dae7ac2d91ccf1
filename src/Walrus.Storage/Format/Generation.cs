using System.Globalization;

namespace Walrus.Storage.Format;

/// <summary>
/// A journal file's sequence number. A recycled file gets a new generation, so its stale records are never mistaken for new ones.
/// </summary>
internal readonly record struct Generation(ulong Value) : IComparable<Generation>
{
    /// <summary>The sequence number of a new store's first journal file.</summary>
    public static Generation First => new(1);

    public Generation Next => new(Value + 1);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(Generation left, Generation right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(Generation left, Generation right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(Generation left, Generation right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(Generation left, Generation right) => left.Value >= right.Value;

    public int CompareTo(Generation other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
