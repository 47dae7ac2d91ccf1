using System.Globalization;
using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>Interprets the configs of a source topic, in the dialects of Kafka, Redpanda and the managed services.</summary>
internal static class MirroredConfigs
{
    /// <summary>Kafka has no such config. A Walrus source adds it to the others.</summary>
    public const string Partitioner = "partitioner";

    private const string Policy = "cleanup.policy";
    private const string DeleteRetention = "delete.retention.ms";
    private const string AheadMax = "message.timestamp.after.max.ms";
    private const string Unlimited = "9223372036854775807";

    /// <summary>A mirror learns only every few seconds that it has caught up, so it could never meet a shorter period.</summary>
    private static readonly TimeSpan TombstoneRetentionMin = TimeSpan.FromMinutes(1);

    /// <summary>These decide which records a consumer gets.</summary>
    private static readonly string[] Decisive =
        [Policy, "retention.ms", "retention.bytes", DeleteRetention, "min.compaction.lag.ms", "message.timestamp.type", Partitioner];

    /// <summary>These are copied even if the topic does not override them, because the two clusters can have different defaults.</summary>
    private static readonly string[] Effective =
    [
        .. Decisive, "max.compaction.lag.ms", "min.cleanable.dirty.ratio", "max.message.bytes", AheadMax, "message.timestamp.before.max.ms",
        "compression.type", "confluent.key.schema.validation", "confluent.value.schema.validation",
    ];

    /// <summary>What a source does without these configs. The target's defaults would delete or reject more.</summary>
    private static readonly SourceConfig[] Implied =
        [new("retention.ms", "-1", IsOverride: false), new("retention.bytes", "-1", IsOverride: false), new(AheadMax, Unlimited, false)];

    /// <summary>Replication and tiering stay the target's own.</summary>
    private static readonly string[] OwnPrefixes =
    [
        "min.insync.", "unclean.", "leader.", "follower.", "remote.", "local.", "replication.", "redpanda.remote.", "retention.local.",
        "initial.retention.", "confluent.tier.", "confluent.placement.",
    ];

    public static Dictionary<string, string> Select(SourceTopic topic) => Translate(topic)
        .Where(static config => Effective.Contains(config.Name, StringComparer.Ordinal) || (config.IsOverride && !IsOwn(config.Name)))
        .ToDictionary(static config => config.Name, static config => config.Value, StringComparer.Ordinal);

    /// <summary>Returns the other configs that the source knows. The topic may have overridden them earlier.</summary>
    public static string[] FindResets(SourceTopic topic) =>
    [
        .. Translate(topic).Where(static config => !config.IsOverride && !IsOwn(config.Name)).Select(static config => config.Name)
            .Except(Effective, StringComparer.Ordinal),
    ];

    /// <summary>Returns the overrides that stay behind because they concern replication or tiering.</summary>
    public static IEnumerable<SourceConfig> FindOwn(SourceTopic topic) =>
        topic.Configs.Where(static one => one.IsOverride && IsOwn(one.Name));

    public static Difference Ignored(string topic, string name, string value) =>
        new($"{topic}: ignoring the config {name}={value}, which Walrus does not support",
            name == ScheduleNames.Target || Decisive.Contains(name, StringComparer.Ordinal));

    /// <summary>Returns null for a topic that is not a schedule topic.</summary>
    public static string? ScheduleTarget(SourceTopic topic) =>
        topic.Configs.FirstOrDefault(static config => config is { Name: ScheduleNames.Target, Value: not "" })?.Value;

    public static bool IsDelivering(SourceTopic topic) =>
        ScheduleTarget(topic) is not null && !topic.Configs.Any(static config => config is { Name: ScheduleNames.Paused, Value: "true" });

    /// <summary>How long compaction keeps a tombstone. Null if the topic is not compacted.</summary>
    public static TimeSpan? TombstoneRetention(SourceTopic topic) =>
        Select(topic) is var configs && configs.GetValueOrDefault(Policy)?.Contains("compact", StringComparison.Ordinal) != true ? null
        : double.TryParse(configs.GetValueOrDefault(DeleteRetention), CultureInfo.InvariantCulture, out double period)
            ? TimeSpan.FromMilliseconds(
                Math.Clamp(period, TombstoneRetentionMin.TotalMilliseconds, EntryTimestamp.RetentionAgeMax.TotalMilliseconds))
        : TimeSpan.FromDays(1);

    private static bool IsOwn(string name) => OwnPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Returns the configs with the names and values of Kafka 4.</summary>
    private static IEnumerable<SourceConfig> Translate(SourceTopic topic)
    {
        // A Redpanda without this config never removes a tombstone.
        SourceConfig[] tombstones = topic.Configs.Any(static config => config.Name.StartsWith("redpanda.", StringComparison.Ordinal))
            ? [new(DeleteRetention, Unlimited, IsOverride: false)]
            : [];

        // Two names can stand for one config. An override wins, and then the current name.
        // A source's schedule is paused for the promotion, after which the copy must deliver.
        return topic.Configs.Where(static config => config.Name != ScheduleNames.Paused)
            .Select(static config => (Old: config, New: config with { Name = NameOf(config.Name) }))
            .OrderByDescending(static config => config.Old.IsOverride).ThenByDescending(static config => config.Old == config.New)
            .Select(static config => config.New with { Value = ValueOf(config.New.Name, config.New.Value) })
            .Concat(Implied).Concat(tombstones).DistinctBy(static config => config.Name, StringComparer.Ordinal);
    }

    private static string NameOf(string name) => name switch
    {
        "message.timestamp.difference.max.ms" => AheadMax,
        "redpanda.key.schema.id.validation" => "confluent.key.schema.validation",
        "redpanda.value.schema.id.validation" => "confluent.value.schema.validation",
        "redpanda.key.subject.name.strategy" => "confluent.key.subject.name.strategy",
        "redpanda.value.subject.name.strategy" => "confluent.value.subject.name.strategy",
        _ => name,
    };

    private static long? Parse(string value) => long.TryParse(value, CultureInfo.InvariantCulture, out long number) ? number : null;

    /// <summary>Names a size limit that is too high for Walrus.</summary>
    public static IEnumerable<Difference> FindCapped(SourceTopic topic) =>
        from config in topic.Configs
        where config.Name == "max.message.bytes" && Parse(config.Value) > FrameLimits.BytesMax + 12
        select Difference.Note($"{topic.Name}: {config.Name} is {FrameLimits.BytesMax}, Walrus's highest, instead of {config.Value}");

    private static string ValueOf(string name, string value) => (name, Parse(value)) switch
    {
        // A size limit that is too high for Walrus becomes its highest one, instead of its much lower default.
        ("max.message.bytes", { } bytes) => Math.Min(bytes, FrameLimits.BytesMax).ToString(CultureInfo.InvariantCulture),
        ("segment.bytes", { } bytes) => Math.Min(bytes, int.MaxValue).ToString(CultureInfo.InvariantCulture),

        // Redpanda reports a disabled limit as -1.
        (DeleteRetention or "segment.ms" or "max.compaction.lag.ms", < 0) => Unlimited,
        ("min.cleanable.dirty.ratio", < 0) => "0",
        ("compression.type", _) when value == "none" => "uncompressed",
        (Policy, _) => value.ToLowerInvariant() is var policy && policy == "none" ? "" : policy,
        ("confluent.key.subject.name.strategy" or "confluent.value.subject.name.strategy", _) when !value.Contains('.') =>
            $"io.confluent.kafka.serializers.subject.{value}",
        _ => value,
    };
}
