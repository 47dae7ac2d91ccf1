using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>A topic's effective compaction settings, in milliseconds. The names and defaults are Kafka's.</summary>
internal sealed record CompactionSettings(long DeleteRetentionMs, long MinLagMs, long MaxLagMs, long SegmentMs, double MinDirtyRatio)
{
    public const string DeleteRetention = "delete.retention.ms";
    public const string MinLag = "min.compaction.lag.ms";
    public const string MaxLag = "max.compaction.lag.ms";
    public const string SegmentAge = "segment.ms";
    public const string DirtyRatio = "min.cleanable.dirty.ratio";

    public static CompactionSettings Default { get; } = new(86_400_000, 0, long.MaxValue, 604_800_000, 0.5);

    public static CompactionSettings Of(ExtraTopicSettings topic)
    {
        return new CompactionSettings(
            Find(DeleteRetention, Default.DeleteRetentionMs),
            Find(MinLag, Default.MinLagMs),
            Find(MaxLag, Default.MaxLagMs),
            Find(SegmentAge, Default.SegmentMs),
            Find(DirtyRatio, Default.MinDirtyRatio));

        T Find<T>(string name, T fallback)
            where T : struct, IParsable<T> => T.TryParse(topic.Find(name), CultureInfo.InvariantCulture, out T value) ? value : fallback;
    }
}
