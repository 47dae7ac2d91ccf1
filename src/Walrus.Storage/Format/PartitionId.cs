using System.Globalization;

namespace Walrus.Storage.Format;

/// <summary>
/// A store-wide partition ID, starting at 1. It is assigned when the topic is created and is never reused. 0 means no partition.
/// </summary>
internal readonly record struct PartitionId(uint Value) : IComparable<PartitionId>
{
    /// <summary>Used by records that belong to no partition.</summary>
    public static PartitionId None => default;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(PartitionId left, PartitionId right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(PartitionId left, PartitionId right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(PartitionId left, PartitionId right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(PartitionId left, PartitionId right) => left.Value >= right.Value;

    public int CompareTo(PartitionId other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
