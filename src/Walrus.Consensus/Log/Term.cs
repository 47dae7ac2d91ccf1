using System.Globalization;

namespace Walrus.Consensus;

/// <summary>A Raft term (Raft paper, section 5.1). Each term has at most one leader.</summary>
public readonly record struct Term(long Value) : IComparable<Term>
{
    /// <summary>The term before the first election.</summary>
    public static Term Zero => default;

    /// <summary>The term that a candidate enters.</summary>
    public Term Next => new(Value + 1);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(Term left, Term right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(Term left, Term right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(Term left, Term right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(Term left, Term right) => left.Value >= right.Value;

    /// <summary>Compares terms numerically.</summary>
    public int CompareTo(Term other) => Value.CompareTo(other.Value);

    /// <summary>Formats the term as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
