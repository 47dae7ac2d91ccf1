using System.Globalization;

namespace Walrus;

/// <summary>The zero-based index of a partition in its topic.</summary>
public readonly record struct PartitionNumber(int Value) : IComparable<PartitionNumber>
{
    /// <summary>Maximum partitions per topic.</summary>
    internal const int PartitionsMax = 1_024;

    /// <summary>Partition 0.</summary>
    public static PartitionNumber First => default;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(PartitionNumber left, PartitionNumber right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(PartitionNumber left, PartitionNumber right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(PartitionNumber left, PartitionNumber right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(PartitionNumber left, PartitionNumber right) => left.Value >= right.Value;

    /// <summary>Compares partition numbers numerically.</summary>
    public int CompareTo(PartitionNumber other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
