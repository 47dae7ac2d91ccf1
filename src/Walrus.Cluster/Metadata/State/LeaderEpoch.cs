using System.Globalization;

namespace Walrus.Cluster;

/// <summary>
/// Counts a partition's leaders as Kafka's clients see them (KIP-320): never goes back along the chain. At the first level it is the segment's number.
/// </summary>
public readonly record struct LeaderEpoch(int Value) : IComparable<LeaderEpoch>
{
    /// <summary>That of a partition's first segment.</summary>
    public static LeaderEpoch First => new(1);

    /// <summary>That of the next leader.</summary>
    public LeaderEpoch Next => new(Value + 1);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(LeaderEpoch left, LeaderEpoch right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(LeaderEpoch left, LeaderEpoch right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(LeaderEpoch left, LeaderEpoch right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(LeaderEpoch left, LeaderEpoch right) => left.Value >= right.Value;

    /// <summary>Older before newer.</summary>
    public int CompareTo(LeaderEpoch other) => Value.CompareTo(other.Value);

    /// <summary>The plain decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
