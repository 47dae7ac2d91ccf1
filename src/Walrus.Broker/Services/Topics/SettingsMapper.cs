using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Converts topic settings to JSON documents, and applies settings patches.</summary>
internal static class SettingsMapper
{
    /// <summary>Converts the effective settings.</summary>
    public static SettingsDocument Of(TopicSettings settings) => new(
        settings.ReplicationFactor,
        WordOf(settings.Acks),
        settings.SegmentEntriesMax,
        settings.SegmentBytesMax,
        (long)(settings.Retention.AgeMax?.TotalMilliseconds ?? 0),
        settings.Retention.BytesMax ?? 0);

    /// <summary>Converts the settings that a topic overrides.</summary>
    public static OwnSettingsDocument Of(TopicConfiguration own) => new(
        own.ReplicationFactor,
        own.Acks is { } acks ? WordOf(acks) : null,
        own.SegmentEntriesMax,
        own.SegmentBytesMax,
        own.Sets(RetentionLimits.Age) ? (long)(own.Retention!.AgeMax?.TotalMilliseconds ?? 0) : null,
        own.Sets(RetentionLimits.Bytes) ? own.Retention!.BytesMax ?? 0 : null);

    /// <summary>
    /// Converts a topic's setting overrides for the DESCRIBE response. For compatibility with released clients, it reports both retention
    /// limits (age and size) or neither.
    /// </summary>
    public static OwnSettingsDocument Described(TopicConfiguration own, TopicSettings defaults) =>
        Of(own.Retention is null ? own : own with { Retention = own.RetentionOver(defaults.Retention), InheritedRetention = default });

    /// <summary>Converts the cluster's default topic settings to an overrides document in which every setting is present.</summary>
    public static OwnSettingsDocument OwnOf(TopicSettings settings) => Of(AllSet(settings));

    /// <summary>A topic's configuration after a change.</summary>
    public static TopicConfiguration Apply(SettingsPatch patch, TopicConfiguration own, TopicSettings defaults)
    {
        if (patch.RetentionAge is { IsGiven: true, Value: var age })
        {
            own = own.WithRetention(
                RetentionLimits.Age, age is null ? null : new(age == TimeSpan.Zero ? null : age, null), defaults.Retention);
        }

        if (patch.RetentionBytes is { IsGiven: true, Value: var bytes })
        {
            own = own.WithRetention(RetentionLimits.Bytes, bytes is null ? null : new(null, bytes == 0 ? null : bytes), defaults.Retention);
        }

        return own with
        {
            ReplicationFactor = patch.ReplicationFactor.Over(own.ReplicationFactor),
            Acks = (AckPolicy?)patch.Acks.Over((AckMode?)own.Acks),
            SegmentEntriesMax = patch.SegmentEntries.Over(own.SegmentEntriesMax),
            SegmentBytesMax = patch.SegmentBytes.Over(own.SegmentBytesMax),
        };
    }

    /// <summary>The cluster's defaults after a change. Null resets a setting to the value of a new cluster.</summary>
    public static TopicSettings Apply(SettingsPatch patch, TopicSettings present) =>
        Apply(patch, AllSet(present), TopicSettings.Default).OverDefaults(TopicSettings.Default);

    private static TopicConfiguration AllSet(TopicSettings settings) => new()
    {
        ReplicationFactor = settings.ReplicationFactor,
        Acks = settings.Acks,
        SegmentEntriesMax = settings.SegmentEntriesMax,
        SegmentBytesMax = settings.SegmentBytesMax,
        Retention = settings.Retention,
    };

    private static string WordOf(AckPolicy acks) => SettingNames.WordOf((AckMode)acks);
}
