using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>A cluster-wide segment ID, assigned from 1 in the order of opening and never reused.</summary>
public readonly record struct SegmentSerial(long Value) : IComparable<SegmentSerial>
{
    /// <summary>No serial, as at format level 0.</summary>
    public static SegmentSerial None => default;

    /// <summary>The first serial in a cluster.</summary>
    public static SegmentSerial First => new(1);

    /// <summary>Advances the serial by <paramref name="count"/>. <see cref="None"/> stays unchanged.</summary>
    public SegmentSerial After(int count) => this == None ? None : new SegmentSerial(Value + count);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(SegmentSerial left, SegmentSerial right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(SegmentSerial left, SegmentSerial right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(SegmentSerial left, SegmentSerial right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(SegmentSerial left, SegmentSerial right) => left.Value >= right.Value;

    /// <summary>Compares serials numerically.</summary>
    public int CompareTo(SegmentSerial other) => Value.CompareTo(other.Value);

    /// <summary>Formats the serial as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
