using System.Globalization;

namespace Walrus;

/// <summary>
/// A node's start counter, from 1, persisted before the node sends any message. A restart is a new incarnation; the highest one is the
/// current one.
/// </summary>
public readonly record struct Incarnation(long Value) : IComparable<Incarnation>
{
    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(Incarnation left, Incarnation right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(Incarnation left, Incarnation right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(Incarnation left, Incarnation right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(Incarnation left, Incarnation right) => left.Value >= right.Value;

    /// <summary>Compares incarnations numerically.</summary>
    public int CompareTo(Incarnation other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
