namespace Walrus.Cluster;

/// <summary>
/// A logical timestamp that orders a group's deliveries and seeks across coordinators. It consists of the cursor topic segment, which has a
/// single writer, and that writer's counter.
/// </summary>
public readonly record struct HandOutStamp(SegmentNumber Segment, long Number) : IComparable<HandOutStamp>
{
    /// <summary>A stamp greater than any that a coordinator issues.</summary>
    internal static HandOutStamp Last { get; } = new(new SegmentNumber(Limits.SegmentNumberMax), Limits.MetadataNumberMax);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(HandOutStamp left, HandOutStamp right) => left.CompareTo(right) < 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(HandOutStamp left, HandOutStamp right) => left.CompareTo(right) > 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(HandOutStamp left, HandOutStamp right) => left.CompareTo(right) <= 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(HandOutStamp left, HandOutStamp right) => left.CompareTo(right) >= 0;

    /// <summary>Compares by segment, then by counter.</summary>
    public int CompareTo(HandOutStamp other) => (Segment.Value, Number).CompareTo((other.Segment.Value, other.Number));
}
