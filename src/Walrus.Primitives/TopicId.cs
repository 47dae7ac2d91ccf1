using System.Globalization;

namespace Walrus;

/// <summary>
/// A topic's cluster-wide ID, starting at 1. IDs are never reused, so a topic that is deleted and recreated under the same name gets a new
/// ID.
/// </summary>
public readonly record struct TopicId(long Value) : IComparable<TopicId>
{
    /// <summary>No topic.</summary>
    public static TopicId None => default;

    /// <summary>The first topic of a cluster.</summary>
    public static TopicId First => new(1);

    /// <summary>The ID that is assigned after this one.</summary>
    public TopicId Next => new(Value + 1);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(TopicId left, TopicId right) => left.Value < right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(TopicId left, TopicId right) => left.Value > right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(TopicId left, TopicId right) => left.Value <= right.Value;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(TopicId left, TopicId right) => left.Value >= right.Value;

    /// <summary>Compares ids numerically.</summary>
    public int CompareTo(TopicId other) => Value.CompareTo(other.Value);

    /// <summary>Returns the value in decimal.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
