namespace Walrus.Kafka.Groups;

/// <summary>
/// Decides how long unused offsets are kept. The time shrinks as the groups' memory fills. All coordinators of a node see the same use, so
/// they expire the node's oldest offsets without comparing their groups.
/// </summary>
internal static class OffsetRetention
{
    /// <summary>Kafka's default.</summary>
    public static readonly TimeSpan Min = TimeSpan.FromDays(7);

    private const double ShortFrom = 0.5;

    /// <summary>Below two thirds, from where new groups are rejected.</summary>
    private const double MinFrom = 0.6;

    /// <summary>Returns the retention while the groups use this share of their limit.</summary>
    public static TimeSpan For(double use)
    {
        double shortage = Math.Clamp((use - ShortFrom) / (MinFrom - ShortFrom), 0, 1);
        return KafkaLimits.OffsetsRetention - ((KafkaLimits.OffsetsRetention - Min) * shortage);
    }
}
