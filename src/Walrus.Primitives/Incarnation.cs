using System.Globalization;

namespace Walrus;

/// <summary>
/// A node's start counter. It begins at 1 and increases with every restart, so the highest value identifies the node's current process. The
/// node persists it before sending any message.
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
