using System.Globalization;

namespace Walrus;

/// <summary>
/// The sequence number that an idempotent producer gives an entry in one partition. It runs from 0 to 2^31 - 1 and then wraps to 0, as in
/// Kafka. Sequence numbers can therefore be subtracted, but not ordered.
/// </summary>
public readonly record struct SequenceNumber
{
    /// <summary>Wraps <paramref name="value"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="value"/> is negative.</exception>
    public SequenceNumber(int value)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(value);
        Value = value;
    }

    /// <summary>Sequence number 0, at which a producer starts in each partition and epoch.</summary>
    public static SequenceNumber First => default;

    /// <summary>The number itself, 0 or more.</summary>
    public int Value { get; }

    /// <summary>Advances a sequence number by a non-negative count. Wraps to 0 after 2^31 - 1.</summary>
    public static SequenceNumber operator +(SequenceNumber number, int entries) =>
        new((int)(((long)number.Value + entries) & int.MaxValue));

    /// <summary>Returns the forward distance from <paramref name="right"/> to <paramref name="left"/>, modulo 2^31.</summary>
    public static int operator -(SequenceNumber left, SequenceNumber right) => unchecked(left.Value - right.Value) & int.MaxValue;

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
