using System.Globalization;

namespace Walrus.Cluster;

/// <summary>
/// A segment's own id in its cluster, from 1, in the order in which segments were opened; never given again, whatever becomes of the segment's place in a
/// chain.
/// </summary>
public readonly record struct SegmentSerial(long Value) : IComparable<SegmentSerial>
{
    /// <summary>None: segments of the first level have none.</summary>
    public static SegmentSerial None => default;

    /// <summary>The first of a cluster.</summary>
    public static SegmentSerial First => new(1);

    /// <summary>The serial that is next when <paramref name="count"/> more were given; none when none are given.</summary>
    public SegmentSerial After(int count) => this == None ? None : new SegmentSerial(Value + count);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(SegmentSerial left, SegmentSerial right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(SegmentSerial left, SegmentSerial right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(SegmentSerial left, SegmentSerial right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(SegmentSerial left, SegmentSerial right) => left.Value >= right.Value;

    /// <summary>Older before newer.</summary>
    public int CompareTo(SegmentSerial other) => Value.CompareTo(other.Value);

    /// <summary>The plain decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
