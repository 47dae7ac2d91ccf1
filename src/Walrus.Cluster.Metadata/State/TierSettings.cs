using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// A tiered topic's settings, named as in Kafka. A null local retention limit does not apply. If both are null, replicas are kept until the
/// topic's ordinary retention deletes them.
/// </summary>
internal sealed record TierSettings(long? LocalRetentionMs, long? LocalRetentionBytes, long SegmentMs)
{
    public const string Enable = "remote.storage.enable";
    public const string DisableCopy = "remote.log.copy.disable";
    public const string LocalAge = "local.retention.ms";
    public const string LocalBytes = "local.retention.bytes";

    /// <summary>The default <c>segment.ms</c>: one day instead of Kafka's week, because only sealed segments are uploaded.</summary>
    public const long SegmentMsDefault = 86_400_000;

    /// <summary>Returns a topic's tiered storage settings, or null if the topic does not upload its segments.</summary>
    public static TierSettings? Of(ExtraTopicSettings topic)
    {
        return topic.Find(Enable) == "true" && topic.Find(DisableCopy) != "true"
            ? new TierSettings(Find(LocalAge), Find(LocalBytes), Find(CompactionSettings.SegmentAge) ?? SegmentMsDefault)
            : null;

        long? Find(string name) =>
            long.TryParse(topic.Find(name), CultureInfo.InvariantCulture, out long value) && value >= 0 ? value : null;
    }
}
