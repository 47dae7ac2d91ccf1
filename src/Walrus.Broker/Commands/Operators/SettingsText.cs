using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands.Operators;

/// <summary>Settings as the metadata has them, as documents and as changes say them.</summary>
internal static class SettingsText
{
    /// <summary>What holds.</summary>
    public static SettingsDocument Of(TopicSettings settings) => new(
        settings.ReplicationFactor,
        WordOf(settings.Acks),
        settings.SegmentEntriesMax,
        settings.SegmentBytesMax,
        (long)(settings.Retention.AgeMax?.TotalMilliseconds ?? 0),
        settings.Retention.BytesMax ?? 0);

    /// <summary>What a topic has of its own.</summary>
    public static OwnSettingsDocument Of(TopicConfiguration own) => new(
        own.ReplicationFactor,
        own.Acks is { } acks ? WordOf(acks) : null,
        own.SegmentEntriesMax,
        own.SegmentBytesMax,
        own.Retention is { } kept ? (long)(kept.AgeMax?.TotalMilliseconds ?? 0) : null,
        own.Retention is { } bounds ? bounds.BytesMax ?? 0 : null);

    /// <summary>The cluster's defaults as a topic would have them of its own.</summary>
    public static OwnSettingsDocument OwnOf(TopicSettings settings) => Of(new TopicConfiguration
    {
        ReplicationFactor = settings.ReplicationFactor,
        Acks = settings.Acks,
        SegmentEntriesMax = settings.SegmentEntriesMax,
        SegmentBytesMax = settings.SegmentBytesMax,
        Retention = settings.Retention,
    });

    /// <summary>
    /// A topic's configuration after a change. Age and bytes of retention are one value there, so a change of one takes the other from
    /// <paramref name="defaults"/> when the topic has none of its own; one that goes back to the default leaves nothing of its own when the other is the
    /// default, too.
    /// </summary>
    public static TopicConfiguration Apply(SettingsPatch patch, TopicConfiguration own, TopicSettings defaults) => own with
    {
        ReplicationFactor = patch.ReplicationFactor.Over(own.ReplicationFactor),
        Acks = (AckPolicy?)patch.Acks.Over((AckMode?)own.Acks),
        SegmentEntriesMax = patch.SegmentEntries.Over(own.SegmentEntriesMax),
        SegmentBytesMax = patch.SegmentBytes.Over(own.SegmentBytesMax),
        Retention = Retention(patch, own.Retention, defaults.Retention),
    };

    /// <summary>The cluster's defaults after a change; null goes back to what a new cluster starts with.</summary>
    public static TopicSettings Apply(SettingsPatch patch, TopicSettings present)
    {
        TopicSettings first = TopicSettings.Default;
        return new TopicSettings(
            patch.ReplicationFactor.IsGiven ? patch.ReplicationFactor.Value ?? first.ReplicationFactor : present.ReplicationFactor,
            patch.Acks.IsGiven ? (AckPolicy?)patch.Acks.Value ?? first.Acks : present.Acks,
            patch.SegmentEntries.IsGiven ? patch.SegmentEntries.Value ?? first.SegmentEntriesMax : present.SegmentEntriesMax,
            patch.SegmentBytes.IsGiven ? patch.SegmentBytes.Value ?? first.SegmentBytesMax : present.SegmentBytesMax,
            Retention(patch, present.Retention, first.Retention) ?? first.Retention);
    }

    private static RetentionBounds? Retention(SettingsPatch patch, RetentionBounds? own, RetentionBounds defaults)
    {
        if (!patch.RetentionAge.IsGiven && !patch.RetentionBytes.IsGiven)
        {
            return own;
        }

        RetentionBounds before = own ?? defaults;
        RetentionBounds after = new(
            patch.RetentionAge.IsGiven ? NotZero(patch.RetentionAge.Value ?? defaults.AgeMax) : before.AgeMax,
            patch.RetentionBytes.IsGiven ? NotZero(patch.RetentionBytes.Value ?? defaults.BytesMax) : before.BytesMax);
        bool goesBack = patch.RetentionAge is { IsGiven: true, Value: null } || patch.RetentionBytes is { IsGiven: true, Value: null };
        return goesBack && after == defaults ? null : after;
    }

    private static TimeSpan? NotZero(TimeSpan? age) => age == TimeSpan.Zero ? null : age;

    private static long? NotZero(long? bytes) => bytes == 0 ? null : bytes;

    private static string WordOf(AckPolicy acks) => SettingNames.WordOf((AckMode)acks);
}
