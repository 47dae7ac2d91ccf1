using System.Globalization;

namespace Walrus;

/// <summary>
/// A fencing token for the right to write a segment or to fix its final length in a failover. Starts at 1 and increases whenever a failover
/// begins or a segment is created.
/// </summary>
public readonly record struct SegmentEpoch(long Value) : IComparable<SegmentEpoch>
{
    /// <summary>The epoch of a partition's first segment.</summary>
    public static SegmentEpoch First => new(1);

    /// <summary>The next epoch.</summary>
    public SegmentEpoch Next => new(Value + 1);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(SegmentEpoch left, SegmentEpoch right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(SegmentEpoch left, SegmentEpoch right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(SegmentEpoch left, SegmentEpoch right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(SegmentEpoch left, SegmentEpoch right) => left.Value >= right.Value;

    /// <summary>Compares epochs numerically.</summary>
    public int CompareTo(SegmentEpoch other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
