using System.Globalization;

namespace Walrus;

/// <summary>
/// The time at which an entry was appended, in Unix milliseconds, as in Kafka's record batch v2. The writer's clock sets it, so a later
/// entry can have an earlier timestamp if that clock is set back.
/// </summary>
public readonly record struct EntryTimestamp(long UnixMilliseconds) : IComparable<EntryTimestamp>
{
    /// <summary>Maximum retention time: 100 years.</summary>
    internal static readonly TimeSpan RetentionAgeMax = TimeSpan.FromDays(36_525);

    /// <summary>The same instant as a <see cref="DateTimeOffset"/> in UTC.</summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The timestamp is outside the years 1 to 9999. A third-party producer may send such a timestamp.
    /// </exception>
    public DateTimeOffset ToDateTimeOffset() => DateTimeOffset.FromUnixTimeMilliseconds(UnixMilliseconds);

    /// <summary>Converts <paramref name="time"/> to a timestamp, truncated to whole milliseconds.</summary>
    public static EntryTimestamp From(DateTimeOffset time) => new(time.ToUnixTimeMilliseconds());

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(EntryTimestamp left, EntryTimestamp right) => left.UnixMilliseconds < right.UnixMilliseconds;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(EntryTimestamp left, EntryTimestamp right) => left.UnixMilliseconds > right.UnixMilliseconds;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(EntryTimestamp left, EntryTimestamp right) => left.UnixMilliseconds <= right.UnixMilliseconds;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(EntryTimestamp left, EntryTimestamp right) => left.UnixMilliseconds >= right.UnixMilliseconds;

    /// <summary>Orders by instant.</summary>
    public int CompareTo(EntryTimestamp other) => UnixMilliseconds.CompareTo(other.UnixMilliseconds);

    /// <summary>Formats the timestamp as Unix milliseconds in decimal.</summary>
    public override string ToString() => UnixMilliseconds.ToString(CultureInfo.InvariantCulture);
}
