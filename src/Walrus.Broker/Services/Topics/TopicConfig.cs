using System.Globalization;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>The definition of a Kafka topic setting.</summary>
/// <param name="Name">Kafka's name.</param>
/// <param name="Type">The type of its values.</param>
/// <param name="Default">Kafka's default. Empty if the default comes from the cluster or the node.</param>
/// <param name="Min">The lowest numeric value, inclusive.</param>
/// <param name="Max">The highest numeric value, inclusive.</param>
internal sealed record TopicConfig(string Name, ConfigType Type, string Default, long Min = long.MinValue, long Max = long.MaxValue)
{
    public const string RetentionMs = "retention.ms";
    public const string RetentionBytes = "retention.bytes";
    public const string SegmentBytes = "segment.bytes";
    public const string MinInSync = "min.insync.replicas";
    public const string MaxMessageBytes = ExtraTopicSettings.MaxMessageBytes;
    public const string TimestampType = BatchValidator.TimestampType;
    public const string AppendTime = BatchValidator.LogAppendTime;
    public const string MinCompactionLag = "min.compaction.lag.ms";
    public const string MaxCompactionLag = "max.compaction.lag.ms";

    /// <summary>16 MiB, plus the offset and length fields that Kafka counts in a batch's size.</summary>
    public const int MessageBytesMax = FrameLimits.BytesMax + 12;

    private const string LongMax = "9223372036854775807";

    /// <summary>The settings with Kafka's ranges, sorted by name. Unlike Kafka, Walrus allows segments below 1 MiB.</summary>
    public static IReadOnlyDictionary<string, TopicConfig> All { get; } = new TopicConfig[]
    {
        new(ExtraTopicSettings.CleanupPolicy, ConfigType.List, "delete") { Choices = ["delete", "compact"] },
        new("compression.gzip.level", ConfigType.Int, "-1") { Choices = ["-1", "1", "2", "3", "4", "5", "6", "7", "8", "9"] },
        new("compression.lz4.level", ConfigType.Int, "9", 1, 17),
        new("compression.type", ConfigType.Text, "producer") { Choices = ["producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"] },
        new("compression.zstd.level", ConfigType.Int, "3", -131_072, 22),
        new(ExtraTopicSettings.KeyValidation, ConfigType.Boolean, "false"),
        new(SchemaIdCheck.KeyStrategy, ConfigType.Text, SchemaIdCheck.Strategies[0]) { Choices = SchemaIdCheck.Strategies },
        new(ExtraTopicSettings.ValueValidation, ConfigType.Boolean, "false"),
        new(SchemaIdCheck.ValueStrategy, ConfigType.Text, SchemaIdCheck.Strategies[0]) { Choices = SchemaIdCheck.Strategies },
        new("delete.retention.ms", ConfigType.Long, "86400000", 0),
        new(ExtraTopicSettings.DeletionProtection, ConfigType.Boolean, "false"),
        new(QueueConfig.AcceptsDeadLetters, ConfigType.Boolean, "false"),
        new("file.delete.delay.ms", ConfigType.Long, "60000", 0),
        new("flush.messages", ConfigType.Long, LongMax, 1),
        new("flush.ms", ConfigType.Long, LongMax, 0),
        new("follower.replication.throttled.replicas", ConfigType.List, ""),
        new("index.interval.bytes", ConfigType.Int, "4096", 0, int.MaxValue),
        new("leader.replication.throttled.replicas", ConfigType.List, ""),
        new(TierSettings.LocalBytes, ConfigType.Long, "-2", -2),
        new(TierSettings.LocalAge, ConfigType.Long, "-2", -2),
        new(MaxCompactionLag, ConfigType.Long, LongMax, 1),
        new(BatchValidator.DecompressedMax, ConfigType.Int, "2147483639", 1, 2_147_483_639),
        new(MaxMessageBytes, ConfigType.Int, "", 0, MessageBytesMax),
        new("message.timestamp.after.max.ms", ConfigType.Long, "3600000", 0),
        new("message.timestamp.before.max.ms", ConfigType.Long, LongMax, 0),
        new(TimestampType, ConfigType.Text, "CreateTime") { Choices = ["CreateTime", AppendTime] },
        new("min.cleanable.dirty.ratio", ConfigType.Double, "0.5", 0, 1),
        new(MinCompactionLag, ConfigType.Long, "0", 0),
        new(MinInSync, ConfigType.Int, "", 1, int.MaxValue),
        new("preallocate", ConfigType.Boolean, "false"),
        new("remote.copy.lag.bytes", ConfigType.Long, "-1", -1),
        new("remote.copy.lag.ms", ConfigType.Long, "0", -1),
        new(TierSettings.DisableCopy, ConfigType.Boolean, "false"),
        new("remote.log.delete.on.disable", ConfigType.Boolean, "false"),
        new(TierSettings.Enable, ConfigType.Boolean, "false"),
        new(RetentionBytes, ConfigType.Long, ""),
        new(RetentionMs, ConfigType.Long, "", -1),
        new(SegmentBytes, ConfigType.Int, "", 1, int.MaxValue),
        new("segment.index.bytes", ConfigType.Int, "10485760", 4, int.MaxValue),
        new("segment.jitter.ms", ConfigType.Long, "0", 0),
        new("segment.ms", ConfigType.Long, "604800000", 1),
        new("unclean.leader.election.enable", ConfigType.Boolean, "false"),
        new(ScheduleNames.DelayMax, ConfigType.Long, $"{ScheduleSettings.DelayMaxMsDefault}", 0, ScheduleSettings.DurationMsMax),
        new(ScheduleNames.Delay, ConfigType.Long, "0", 0, ScheduleSettings.DurationMsMax),
        new(ScheduleNames.Paused, ConfigType.Boolean, "false"),
        new(ScheduleNames.Retention, ConfigType.Long, $"{ScheduleSettings.RetentionMsDefault}", 0, ScheduleSettings.DurationMsMax),
        new(ScheduleNames.Target, ConfigType.Text, ""),
    }.ToDictionary(static config => config.Name, StringComparer.Ordinal);

    /// <summary>Describes the valid values, for an error message.</summary>
    public string Rule => Type switch
    {
        ConfigType.Boolean => "true or false",
        ConfigType.List => Choices is null ? "* or a list of PARTITION:BROKER" : $"a list of {string.Join(" and ", Choices)}",
        _ when Choices is not null => $"one of {string.Join(", ", Choices)}",
        ConfigType.Text => "a topic name in ASCII",
        _ => $"{(Type == ConfigType.Double ? "a number" : "an integer")} from {Min} to {Max}",
    };

    /// <summary>The value that a topic has on a Kafka cluster with default settings.</summary>
    public string KafkaDefault => Name switch
    {
        RetentionMs => "604800000",
        RetentionBytes => "-1",
        SegmentBytes => "1073741824",
        MaxMessageBytes => "1048588",
        MinInSync => "1",
        _ => Default,
    };

    private string[]? Choices { get; init; }

    public static string[] Split(string list) => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns the value as Kafka would describe it, or null if it is invalid.</summary>
    public string? Normalize(string value)
    {
        value = value.Trim();
        return Type switch
        {
            ConfigType.Boolean => bool.TryParse(value, out _) ? value.ToLowerInvariant() : null,
            ConfigType.List => Split(value) is var items && items.All(IsItem)
                ? string.Join(',', items.Distinct(StringComparer.Ordinal))
                : null,
            _ when Choices is not null => IsItem(value) ? value : null,
            ConfigType.Text => value is "" || (value.All(char.IsAscii) && TopicName.TryParse(value, out TopicName name) && !name.IsReserved)
                ? value
                : null,
            ConfigType.Double => double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out double ratio)
                && ratio >= Min && ratio <= Max ? value : null,
            _ => long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
                && number >= Min && number <= Max ? number.ToString(CultureInfo.InvariantCulture) : null,
        };
    }

    /// <summary>
    /// Whether an item of a list setting is valid. A setting without fixed choices is a throttled-replicas list, whose items are <c>*</c>
    /// or <c>PARTITION:BROKER</c>.
    /// </summary>
    private bool IsItem(string item) => Choices?.Contains(item, StringComparer.Ordinal)
        ?? (item == "*" || (item.Split(':') is [[_, ..] partition, [_, ..] broker] && (partition + broker).All(char.IsAsciiDigit)));
}
