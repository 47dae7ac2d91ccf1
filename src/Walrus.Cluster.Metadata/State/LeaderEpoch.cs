using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// The partition leader epoch that Kafka clients see (KIP-320). Never decreases. At format level 0, it equals the segment number.
/// </summary>
public readonly record struct LeaderEpoch(int Value) : IComparable<LeaderEpoch>
{
    /// <summary>The initial leader epoch.</summary>
    public static LeaderEpoch First => new(1);

    /// <summary>The following leader epoch.</summary>
    public LeaderEpoch Next => new(Value + 1);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(LeaderEpoch left, LeaderEpoch right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(LeaderEpoch left, LeaderEpoch right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(LeaderEpoch left, LeaderEpoch right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(LeaderEpoch left, LeaderEpoch right) => left.Value >= right.Value;

    /// <summary>Compares epochs numerically.</summary>
    public int CompareTo(LeaderEpoch other) => Value.CompareTo(other.Value);

    /// <summary>Formats the epoch as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
