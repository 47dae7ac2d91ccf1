using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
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
        settings.Retention.BytesMax ?? 0)
    {
        Partitioner = settings.Partitioner == Partitioner.Crc32C ? null : Partitioners.NameOf(settings.Partitioner),
    };

    /// <summary>Converts the settings that a topic overrides.</summary>
    public static OwnSettingsDocument Of(TopicConfiguration own) => new(
        own.ReplicationFactor,
        own.Acks is { } acks ? WordOf(acks) : null,
        own.SegmentEntriesMax,
        own.SegmentBytesMax,
        own.Sets(RetentionLimits.Age) ? (long)(own.Retention!.AgeMax?.TotalMilliseconds ?? 0) : null,
        own.Sets(RetentionLimits.Bytes) ? own.Retention!.BytesMax ?? 0 : null)
    {
        Partitioner = own.Extra.Find(ExtraTopicSettings.PartitionerName),
    };

    /// <summary>
    /// Returns the topic's Kafka config overrides that have no dedicated field in the settings documents. Null if there are none.
    /// </summary>
    public static SortedDictionary<string, string>? ConfigsOf(TopicConfiguration own) =>
        own.Extra.Names.Where(static name => TopicConfig.All.ContainsKey(name) && !HasClusterDefault(name))
            .ToDictionary(static name => name, name => own.Extra.Find(name)!, StringComparer.Ordinal) is { Count: > 0 } configs
            ? new(configs, StringComparer.Ordinal)
            : null;

    /// <summary>Whether a Kafka topic config corresponds to a native Walrus setting, whose default is configured per cluster.</summary>
    public static bool HasClusterDefault(string name) =>
        name is TopicConfig.RetentionMs or TopicConfig.RetentionBytes or TopicConfig.SegmentBytes;

    /// <summary>
    /// Converts a topic's setting overrides for the DESCRIBE response. For compatibility with released clients, it reports both retention
    /// limits (age and size) or neither.
    /// </summary>
    public static OwnSettingsDocument Described(TopicConfiguration own, TopicSettings defaults) =>
        Of(own.Retention is null ? own : own with { Retention = own.RetentionOver(defaults.Retention), InheritedRetention = default });

    /// <summary>Names the retention limit that follows the default while the topic sets the other one.</summary>
    public static string? InheritedRetentionOf(TopicConfiguration own) => own.InheritedRetention switch
    {
        RetentionLimits.Age => SettingNames.RetentionAge,
        RetentionLimits.Bytes => SettingNames.RetentionBytes,
        _ => null,
    };

    /// <summary>Converts the cluster's default topic settings to an overrides document in which every setting is present.</summary>
    public static OwnSettingsDocument OwnOf(TopicSettings settings) => Of(settings.AsOverrides());

    /// <summary>A topic's configuration after a change.</summary>
    public static Result<TopicConfiguration> Apply(SettingsPatch patch, TopicConfiguration own, TopicSettings defaults)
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

        if (own.Extra.With(patch.Partitioner.Over(own.Extra.Partitioner)) is not { } extra)
        {
            return Invalid($"the topic's settings would exceed {ExtraTopicSettings.KeptSettingsCharsMax} characters");
        }

        own = own with
        {
            ReplicationFactor = patch.ReplicationFactor.Over(own.ReplicationFactor),
            Acks = (AckPolicy?)patch.Acks.Over((AckMode?)own.Acks),
            SegmentEntriesMax = patch.SegmentEntries.Over(own.SegmentEntriesMax),
            SegmentBytesMax = patch.SegmentBytes.Over(own.SegmentBytesMax),
            Extra = extra,
        };
        ConfigOutcome outcome = new TopicConfigs(defaults).Change(own, [.. patch.Configs?.Select(ChangeOf) ?? []], replacesAll: false);
        return outcome.Configuration is { } configuration ? configuration : Invalid(outcome.Reason!);
    }

    /// <summary>The cluster's defaults after a change. Null resets a setting to the value of a new cluster.</summary>
    public static Result<TopicSettings> Apply(SettingsPatch patch, TopicSettings present)
    {
        if (patch.Configs?.Keys.FirstOrDefault(static name => !HasClusterDefault(name)) is { } other)
        {
            return Invalid(
                TopicConfig.All.ContainsKey(other) ? $"{other} has no cluster default; set it on each topic" : $"unknown setting {other}");
        }

        // It would be stored like no default, so new topics would still get CRC-32.
        if (patch.Partitioner.Value == Partitioner.Crc32C)
        {
            return Invalid("crc32c cannot be the default partitioner; set it on each topic, or reset the default with partitioner=default");
        }

        return Apply(patch, present.AsOverrides(), TopicSettings.Default).Map(static all => all.OverDefaults(TopicSettings.Default));
    }

    public static ConfigChange ChangeOf(KeyValuePair<string, string?> config) =>
        new(config.Key, config.Value is null ? ConfigOperation.Delete : ConfigOperation.Set, config.Value);

    private static BrokerError Invalid(string reason) => BrokerError.Invalid(ErrorTexts.InvalidSettings(reason));

    private static string WordOf(AckPolicy acks) => SettingNames.WordOf((AckMode)acks);
}
