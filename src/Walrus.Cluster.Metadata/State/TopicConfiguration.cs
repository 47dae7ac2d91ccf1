using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// A topic's overrides of <see cref="ClusterConfiguration.TopicDefaults"/>. A null property inherits the current default.
/// </summary>
public sealed record TopicConfiguration
{
    /// <summary>Default replication factor.</summary>
    public const int ReplicationFactorDefault = 3;

    /// <summary>Default entry count that triggers a rollover (<c>WALRUS_MAX_SEGMENT_ENTRIES</c>).</summary>
    public const long SegmentEntriesDefault = 1_000_000;

    /// <summary>No overrides.</summary>
    public static TopicConfiguration Default { get; } = new();

    /// <summary>The replicas per new segment, 1 to <see cref="NodeId.ReplicationFactorMax"/>. Capped at the number of nodes.</summary>
    public int? ReplicationFactor { get; init; }

    /// <summary>When appends are acknowledged.</summary>
    public AckPolicy? Acks { get; init; }

    /// <summary>The record count at which a segment rolls over. At least 1.</summary>
    public long? SegmentEntriesMax { get; init; }

    /// <summary>The size in bytes at which a segment rolls over. At least 1.</summary>
    public long? SegmentBytesMax { get; init; }

    /// <summary>The retention limits. Null if the topic sets neither.</summary>
    public RetentionBounds? Retention { get; init; }

    /// <summary>
    /// Which limit of <see cref="Retention"/> (time or size) follows the cluster default, because the topic does not set it. Below format
    /// level 2 this property is not stored. There, setting one limit also fixes the other at the cluster default of that moment.
    /// </summary>
    public RetentionLimits InheritedRetention { get; init; }

    /// <summary>Additional Kafka topic settings.</summary>
    public ExtraTopicSettings Extra { get; init; } = ExtraTopicSettings.None;

    /// <summary>True if all values are in range.</summary>
    public bool IsValid => OverDefaults(TopicSettings.Default).IsValid;

    /// <summary>Returns the effective settings.</summary>
    public TopicSettings OverDefaults(TopicSettings defaults) => new(
        ReplicationFactor ?? defaults.ReplicationFactor,
        Extra.ScheduleTarget is null ? Acks ?? defaults.Acks : AckPolicy.Quorum,
        SegmentEntriesMax ?? defaults.SegmentEntriesMax,
        SegmentBytesMax ?? defaults.SegmentBytesMax,
        Extra.KeepsEverything ? RetentionBounds.Keep : RetentionOver(defaults.Retention))
    {
        Partitioner = Extra.Partitioner ?? defaults.Partitioner,
    };

    /// <summary>True if the topic sets this limit itself, even to the value of the default.</summary>
    public bool Sets(RetentionLimits limit) => Retention is not null && (InheritedRetention & limit) == RetentionLimits.None;

    /// <summary>The configured retention limits, whether or not the cleanup policy applies them.</summary>
    public RetentionBounds RetentionOver(RetentionBounds defaults) => InheritedRetention switch
    {
        _ when Extra.ScheduleTarget is not null => RetentionBounds.Keep, // Retention would delete pending records.
        _ when Retention is null => defaults,
        RetentionLimits.Age => Retention with { AgeMax = defaults.AgeMax },
        RetentionLimits.Bytes => Retention with { BytesMax = defaults.BytesMax },
        _ => Retention,
    };

    /// <summary>Sets one retention limit to its value in <paramref name="value"/>. Null makes it follow the default again.</summary>
    public TopicConfiguration WithRetention(RetentionLimits limit, RetentionBounds? value, RetentionBounds defaults)
    {
        const RetentionLimits both = RetentionLimits.Age | RetentionLimits.Bytes;
        RetentionLimits inherited = Retention is null ? both : InheritedRetention;
        inherited = value is null ? inherited | limit : inherited & ~limit;
        RetentionBounds bounds = limit == RetentionLimits.Age
            ? RetentionOver(defaults) with { AgeMax = (value ?? defaults).AgeMax }
            : RetentionOver(defaults) with { BytesMax = (value ?? defaults).BytesMax };
        return inherited == both
            ? this with { Retention = null, InheritedRetention = RetentionLimits.None }
            : this with { Retention = bounds, InheritedRetention = inherited };
    }
}

/// <summary>Selects limits of <see cref="RetentionBounds"/>. The numeric values are persisted.</summary>
[Flags]
public enum RetentionLimits
{
    /// <summary>No limit is selected.</summary>
    None = 0,

    /// <summary>Kafka's <c>retention.ms</c>.</summary>
    Age = 1,

    /// <summary>Kafka's <c>retention.bytes</c>.</summary>
    Bytes = 2,
}

/// <summary>When an append to a topic is acknowledged.</summary>
public enum AckPolicy
{
    /// <summary>When the leader has accepted the append (acks=0).</summary>
    None = 0,

    /// <summary>When the append is durable on the leader (acks=1).</summary>
    Leader = 1,

    /// <summary>When the append is durable on a majority of the replicas (acks=all).</summary>
    Quorum = 2,
}

/// <summary>A partition's retention limits. Records are deleted when either is exceeded; null means unlimited.</summary>
/// <param name="AgeMax">The retention time, from 1 ms to <see cref="EntryTimestamp.RetentionAgeMax"/>.</param>
/// <param name="BytesMax">The retention size. At least 1.</param>
public sealed record RetentionBounds(TimeSpan? AgeMax, long? BytesMax)
{
    /// <summary>Unlimited retention.</summary>
    public static RetentionBounds Keep { get; } = new(null, null);

    /// <summary>True if both limits are in range.</summary>
    public bool IsValid =>
        (AgeMax is not { } age || (age >= TimeSpan.FromMilliseconds(1) && age <= EntryTimestamp.RetentionAgeMax))
        && BytesMax is null or (> 0 and <= Offset.NumberMax);

    /// <summary>True if these limits may delete records that <paramref name="other"/> retains.</summary>
    public bool IsShorterThan(RetentionBounds other) =>
        AgeMax < (other.AgeMax ?? TimeSpan.MaxValue) || BytesMax < (other.BytesMax ?? long.MaxValue);
}

/// <summary>A configuration's version, from 1, for optimistic concurrency control.</summary>
public readonly record struct ConfigurationVersion(long Value)
{
    /// <summary>The initial version.</summary>
    public static ConfigurationVersion First => new(1);

    /// <summary>The version after one more change.</summary>
    public ConfigurationVersion Next => new(Value + 1);

    /// <summary>Formats the version as a decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The cluster-wide configuration: the default settings for topics.</summary>
public sealed record ClusterConfiguration(TopicSettings TopicDefaults)
{
    /// <summary>The configuration of a new cluster.</summary>
    public static ClusterConfiguration Default { get; } = new(TopicSettings.Default);
}

/// <summary>A topic's effective settings. <see cref="TopicConfiguration"/> describes each of them.</summary>
public sealed record TopicSettings(
    int ReplicationFactor, AckPolicy Acks, long SegmentEntriesMax, long SegmentBytesMax, RetentionBounds Retention)
{
    /// <summary>Default segment size that triggers a rollover.</summary>
    public const long SegmentBytesDefault = 1024L * 1024 * 1024;

    /// <summary>The topic defaults of a new cluster.</summary>
    public static TopicSettings Default { get; } =
        new(
            TopicConfiguration.ReplicationFactorDefault,
            AckPolicy.Quorum,
            TopicConfiguration.SegmentEntriesDefault,
            SegmentBytesDefault,
            RetentionBounds.Keep);

    /// <summary>The hash function that maps keys to partitions.</summary>
    public Partitioner Partitioner { get; init; }

    /// <summary>
    /// Converts these settings to topic overrides that set each one explicitly. The partitioner is omitted if it is the default, CRC-32C.
    /// </summary>
    public TopicConfiguration AsOverrides() => new()
    {
        ReplicationFactor = ReplicationFactor,
        Acks = Acks,
        SegmentEntriesMax = SegmentEntriesMax,
        SegmentBytesMax = SegmentBytesMax,
        Retention = Retention,
        Extra = ExtraTopicSettings.None.With(Partitioner == Partitioner.Crc32C ? null : Partitioner)!,
    };

    /// <summary>True if all values are in range.</summary>
    public bool IsValid =>
        ReplicationFactor is > 0 and <= NodeId.ReplicationFactorMax
        && Acks is AckPolicy.None or AckPolicy.Leader or AckPolicy.Quorum
        && SegmentEntriesMax is > 0 and <= Offset.NumberMax
        && SegmentBytesMax is > 0 and <= Offset.NumberMax
        && Retention.IsValid;
}
