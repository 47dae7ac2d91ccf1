namespace Walrus.Cluster.Queues;

/// <summary>
/// A logical timestamp that orders a group's deliveries and seeks, even across coordinator changes. <paramref name="Segment"/> is the
/// segment of the internal cursor topic that the issuing coordinator writes, and <paramref name="Number"/> is that coordinator's counter.
/// </summary>
public readonly record struct DeliveryStamp(SegmentNumber Segment, long Number) : IComparable<DeliveryStamp>
{
    /// <summary>A logical timestamp that sorts after every timestamp that a coordinator issues.</summary>
    internal static DeliveryStamp Last { get; } = new(new SegmentNumber(SegmentNumber.ValueMax), Offset.NumberMax);

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <(DeliveryStamp left, DeliveryStamp right) => left.CompareTo(right) < 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >(DeliveryStamp left, DeliveryStamp right) => left.CompareTo(right) > 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator <=(DeliveryStamp left, DeliveryStamp right) => left.CompareTo(right) <= 0;

    /// <inheritdoc cref="CompareTo"/>
    public static bool operator >=(DeliveryStamp left, DeliveryStamp right) => left.CompareTo(right) >= 0;

    /// <summary>Compares by segment, then by counter.</summary>
    public int CompareTo(DeliveryStamp other) => (Segment.Value, Number).CompareTo((other.Segment.Value, other.Number));
}
