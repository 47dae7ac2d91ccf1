using System.Globalization;

namespace Walrus.Mirroring;

/// <summary>Interprets the configs of a source topic.</summary>
internal static class MirroredConfigs
{
    /// <summary>A mirror learns only every few seconds that it has caught up, so it could never meet a shorter period.</summary>
    private static readonly TimeSpan TombstoneRetentionMin = TimeSpan.FromMinutes(1);

    /// <summary>These are copied even if the topic does not override them, because the two clusters can have different defaults.</summary>
    private static readonly string[] Effective =
    [
        "cleanup.policy", "retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms", "max.compaction.lag.ms",
        "min.cleanable.dirty.ratio", "max.message.bytes", "message.timestamp.type", "message.timestamp.after.max.ms",
        "message.timestamp.before.max.ms", "compression.type", "confluent.key.schema.validation", "confluent.value.schema.validation",
    ];

    /// <summary>Replication and tiering stay the target's own.</summary>
    private static readonly string[] OwnPrefixes = ["min.insync.", "unclean.", "leader.", "follower.", "remote.", "local."];

    public static Dictionary<string, string> Select(SourceTopic topic) => topic.Configs
        .Where(static config => Effective.Contains(config.Name, StringComparer.Ordinal)
            || (config.IsOverride && !OwnPrefixes.Any(prefix => config.Name.StartsWith(prefix, StringComparison.Ordinal))))
        .ToDictionary(static config => config.Name, ValueOf, StringComparer.Ordinal);

    /// <summary>How long compaction keeps a tombstone. Null if the topic is not compacted.</summary>
    public static TimeSpan? TombstoneRetention(SourceTopic topic) =>
        Find(topic, "cleanup.policy")?.Contains("compact", StringComparison.Ordinal) != true ? null
        : double.TryParse(Find(topic, "delete.retention.ms"), CultureInfo.InvariantCulture, out double period)
            ? TimeSpan.FromMilliseconds(
                Math.Clamp(period, TombstoneRetentionMin.TotalMilliseconds, Limits.RetentionAgeMax.TotalMilliseconds))
        : TimeSpan.FromDays(1);

    /// <summary>A size limit that is too high for Walrus becomes its highest one, instead of its much lower default.</summary>
    private static string ValueOf(SourceConfig config) =>
        config.Name == "max.message.bytes" && long.TryParse(config.Value, CultureInfo.InvariantCulture, out long bytes)
            ? Math.Min(bytes, Limits.FrameBytesMax).ToString(CultureInfo.InvariantCulture)
            : config.Value;

    private static string? Find(SourceTopic topic, string name) => topic.Configs.FirstOrDefault(config => config.Name == name)?.Value;
}
