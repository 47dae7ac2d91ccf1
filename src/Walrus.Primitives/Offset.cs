using System.Globalization;

namespace Walrus;

/// <summary>An entry's position in its partition. Offsets start at 0, are never negative and are never reused.</summary>
public readonly record struct Offset : IComparable<Offset>
{
    /// <summary>
    /// Maximum offset, epoch, incarnation, id or byte count in cluster metadata. Leaves headroom so that sums do not overflow.
    /// </summary>
    internal const long NumberMax = 1L << 60;

    /// <summary>Wraps <paramref name="value"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="value"/> is negative.</exception>
    public Offset(long value)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        Value = value;
    }

    /// <summary>The first offset of every partition.</summary>
    public static Offset Zero => default;

    /// <summary>The number itself, 0 or more.</summary>
    public long Value { get; }

    /// <summary>The offset directly after this one.</summary>
    public Offset Next => new(Value + 1);

    /// <summary>Advances an offset by <paramref name="entries"/>.</summary>
    public static Offset operator +(Offset offset, long entries) => new(offset.Value + entries);

    /// <summary>Returns the distance between two offsets. It is negative if <paramref name="left"/> is the lower offset.</summary>
    public static long operator -(Offset left, Offset right) => left.Value - right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(Offset left, Offset right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(Offset left, Offset right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(Offset left, Offset right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(Offset left, Offset right) => left.Value >= right.Value;

    /// <summary>The later of two offsets.</summary>
    public static Offset Max(Offset left, Offset right) => left.Value >= right.Value ? left : right;

    /// <summary>The earlier of two offsets.</summary>
    public static Offset Min(Offset left, Offset right) => left.Value <= right.Value ? left : right;

    /// <summary>Compares offsets numerically.</summary>
    public int CompareTo(Offset other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal, as the wire protocol writes it.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
