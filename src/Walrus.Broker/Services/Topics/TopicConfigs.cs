using System.Globalization;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Services;

/// <summary>The result of a config change: the new configuration, or an error code and message.</summary>
internal readonly record struct ConfigOutcome(TopicConfiguration? Configuration, KafkaError Error, string? Reason = null)
{
    public static ConfigOutcome Reject(KafkaError error, string reason) => new(null, error, reason);
}

/// <summary>Translates between Kafka's topic settings and <see cref="TopicConfiguration"/>, without side effects.</summary>
/// <param name="defaults">The cluster's defaults.</param>
/// <param name="messageBytesMax">This node's default for <c>max.message.bytes</c>.</param>
internal sealed class TopicConfigs(TopicSettings defaults, int messageBytesMax = FrameLimits.BytesDefault)
{
    private const long Unlimited = -1;

    /// <summary>The number of nodes, which caps the replication factor.</summary>
    private int Nodes { get; init; } = int.MaxValue;

    public static TopicConfigs Of(ClusterMetadata state, int messageBytesMax = FrameLimits.BytesDefault) =>
        new(state.Configuration.TopicDefaults, messageBytesMax) { Nodes = PartitionReplicas.MembersOf(state) };

    /// <summary>The number of replicas that acknowledge a write. <see cref="MinInSyncRule"/> rejects a topic that asks for more.</summary>
    public int MinInSyncOf(TopicConfiguration own) => own.OverDefaults(defaults).Acks == AckPolicy.Quorum
        ? (Math.Min(own.ReplicationFactor ?? defaults.ReplicationFactor, Nodes) / 2) + 1
        : 1;

    /// <summary>Returns all effective configs of a topic, sorted by name.</summary>
    public IEnumerable<DescribedConfig> Describe(TopicConfiguration own) => TopicConfig.All.Values.Select(config => Describe(config, own));

    /// <summary>Applies changes atomically. With <paramref name="replacesAll"/>, omitted configs revert to their defaults.</summary>
    public ConfigOutcome Change(TopicConfiguration own, IReadOnlyList<ConfigChange> changes, bool replacesAll)
    {
        if (changes.Select(static change => change.Name).Distinct(StringComparer.Ordinal).Count() < changes.Count)
        {
            return ConfigOutcome.Reject(KafkaError.InvalidRequest, "the request contains duplicate config names");
        }

        // A tool that replaces all configs may not know this one, so its omission must not expose the topic to deletion.
        if (replacesAll && own.Extra.IsProtected && changes.All(static change => change.Name != ExtraTopicSettings.DeletionProtection))
        {
            return ConfigOutcome.Reject(
                KafkaError.PolicyViolation,
                $"The request replaces all configs, but omits {ExtraTopicSettings.DeletionProtection}=true. Include it as true or false.");
        }

        TopicConfiguration after = replacesAll
            ? own with
            {
                Retention = null,
                InheritedRetention = RetentionLimits.None,
                SegmentBytesMax = null,

                // A tool that replaces all configs does not know Walrus's own.
                Extra = ScheduleConfigRules.Configs.Select(static config => config.Name)
                    .Concat([MirrorState.SettingName, ExtraTopicSettings.PartitionsAdded])
                    .Aggregate(ExtraTopicSettings.None.With(own.Extra.Partitioner)!, (all, name) => all.With(name, own.Extra.Find(name))!),
            }
            : own;
        foreach (ConfigChange change in changes)
        {
            ConfigOutcome outcome = Change(after, change);
            if (outcome.Configuration is not { } next)
            {
                return outcome;
            }

            after = next;
        }

        return Parse(after.Extra.Find(TopicConfig.MinCompactionLag)) > Parse(after.Extra.Find(TopicConfig.MaxCompactionLag))
            ? ConfigOutcome.Reject(
                KafkaError.InvalidConfig, $"{TopicConfig.MinCompactionLag} must not exceed {TopicConfig.MaxCompactionLag}")
            : new ConfigOutcome(after, KafkaError.None);
    }

    private ConfigOutcome Change(TopicConfiguration own, ConfigChange change)
    {
        if (!TopicConfig.All.TryGetValue(change.Name, out TopicConfig? config))
        {
            return ConfigOutcome.Reject(KafkaError.InvalidConfig, $"Unknown topic config name: '{change.Name}'");
        }

        if (change.Operation == ConfigOperation.Delete)
        {
            return Set(own, config, null);
        }

        if (change.Value is not { } value)
        {
            return ConfigOutcome.Reject(KafkaError.InvalidRequest, $"'{change.Name}' has no value");
        }

        if (change.Operation is ConfigOperation.Append or ConfigOperation.Subtract)
        {
            if (config.Type != ConfigType.List)
            {
                return ConfigOutcome.Reject(KafkaError.InvalidConfig, $"'{change.Name}' is not a list: {change.Operation} is not allowed");
            }

            string[] present = TopicConfig.Split(Describe(config, own).Value!);
            string[] named = TopicConfig.Split(value);
            value = string.Join(
                ',',
                change.Operation == ConfigOperation.Append
                    ? present.Union(named, StringComparer.Ordinal)
                    : present.Except(named, StringComparer.Ordinal));
        }

        return change.Operation > ConfigOperation.Subtract || change.Operation < ConfigOperation.Set
            ? ConfigOutcome.Reject(KafkaError.Unknown, $"unknown config operation {(sbyte)change.Operation}")
            : config.Normalize(value) is { } valid ? Set(own, config, valid is "" && config.Type == ConfigType.Text ? null : valid)
            : ConfigOutcome.Reject(KafkaError.InvalidConfig, $"Invalid value '{value}' for {config.Name}: must be {config.Rule}");
    }

    /// <summary>Stores a valid value, or removes the setting for null.</summary>
    private ConfigOutcome Set(TopicConfiguration own, TopicConfig config, string? value)
    {
        if (config.Name == TopicConfig.SegmentBytes)
        {
            return new ConfigOutcome(own with { SegmentBytesMax = Parse(value) }, KafkaError.None);
        }

        if (LimitOf(config) is not RetentionLimits.None and var limit)
        {
            // If the retention limit cannot represent the value exactly, also store the text, so that DescribeConfigs returns what was set.
            RetentionBounds? bounds = BoundsOf(value);
            own = own.WithRetention(limit, bounds, defaults.Retention);
            value = bounds is null || Text(bounds, limit) == value ? null : value;
        }

        return own.Extra.With(config.Name, value) is { } extra
            ? new ConfigOutcome(own with { Extra = extra }, KafkaError.None)
            : ConfigOutcome.Reject(
                KafkaError.InvalidConfig,
                $"The settings exceed {ExtraTopicSettings.KeptSettingsCharsMax} characters: shorten {config.Name}");
    }

    private static RetentionLimits LimitOf(TopicConfig config) => config.Name switch
    {
        TopicConfig.RetentionMs => RetentionLimits.Age,
        TopicConfig.RetentionBytes => RetentionLimits.Bytes,
        _ => RetentionLimits.None,
    };

    /// <summary>
    /// Parses one number as both a retention time and a retention size; the caller picks the one that it needs. A negative number, or one
    /// too large to store, means unlimited.
    /// </summary>
    private static RetentionBounds? BoundsOf(string? value) => Parse(value) is not { } number ? null : new(
        number < 0 || number > EntryTimestamp.RetentionAgeMax.TotalMilliseconds ? null : TimeSpan.FromMilliseconds(Math.Max(number, 1L)),
        number is < 0 or > Offset.NumberMax ? null : Math.Max(number, 1));

    private static long? Parse(string? value) => long.TryParse(value, CultureInfo.InvariantCulture, out long number) ? number : null;

    /// <summary>
    /// Returns the value of a retention setting and whether the topic overrides the default. The value is the text that a Kafka client set,
    /// unless the limit has since been changed through the native protocol.
    /// </summary>
    private (string Value, bool IsOwn) DescribeRetention(TopicConfig config, TopicConfiguration own)
    {
        RetentionLimits limit = LimitOf(config);
        string effective = Text(own.RetentionOver(defaults.Retention), limit);
        string? stored = own.Sets(limit) ? own.Extra.Find(config.Name) : null;
        return (BoundsOf(stored) is { } bounds && Text(bounds, limit) == effective ? stored! : effective, own.Sets(limit));
    }

    private DescribedConfig Describe(TopicConfig config, TopicConfiguration own)
    {
        (string value, bool isOwn) = config.Name switch
        {
            TopicConfig.RetentionMs or TopicConfig.RetentionBytes => DescribeRetention(config, own),
            TopicConfig.SegmentBytes =>
                (Text(Math.Min(own.SegmentBytesMax ?? defaults.SegmentBytesMax, int.MaxValue)), own.SegmentBytesMax is not null),
            TopicConfig.MinInSync => (Text(MinInSyncOf(own)), own.Extra.Find(config.Name) is not null),
            _ when own.Extra.Find(config.Name) is { } extra => (extra, true),
            CompactionSettings.SegmentAge when TierSettings.Of(own.Extra) is { } tier => (Text(tier.SegmentMs), false),
            TopicConfig.MaxMessageBytes => (Text(messageBytesMax), false),
            _ => (config.Default, false),
        };

        // Tools omit a built-in default when they copy a topic, so only Kafka's own default may be reported as one.
        ConfigSource source = isOwn ? ConfigSource.Topic : value == config.KafkaDefault ? ConfigSource.Default : ConfigSource.AllBrokers;
        return new DescribedConfig(config.Name, value, source, config.Type);
    }

    private static string Text(RetentionBounds bounds, RetentionLimits limit) =>
        Text(limit == RetentionLimits.Age ? (long?)bounds.AgeMax?.TotalMilliseconds : bounds.BytesMax);

    private static string Text(long? number) => (number ?? Unlimited).ToString(CultureInfo.InvariantCulture);
}
