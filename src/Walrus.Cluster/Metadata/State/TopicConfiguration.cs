using System.Globalization;

namespace Walrus.Cluster;

/// <summary>What a topic wants otherwise than the cluster's <see cref="ClusterConfiguration.TopicDefaults"/>; null follows the default as it changes.</summary>
public sealed record TopicConfiguration
{
    /// <summary>Follows the defaults in everything.</summary>
    public static TopicConfiguration Default { get; } = new();

    /// <summary>Copies of each new segment, 1 to <see cref="Limits.ReplicationFactorMax"/>; fewer while there are fewer nodes.</summary>
    public int? ReplicationFactor { get; init; }

    /// <summary>When appends are acknowledged.</summary>
    public AckPolicy? Acks { get; init; }

    /// <summary>Entries from which a segment is rolled over. At least 1.</summary>
    public long? SegmentEntriesMax { get; init; }

    /// <summary>Bytes from which a segment is rolled over. At least 1.</summary>
    public long? SegmentBytesMax { get; init; }

    /// <summary>The retention limits. Null if the topic sets neither.</summary>
    public RetentionBounds? Retention { get; init; }

    /// <summary>
    /// The one limit of <see cref="Retention"/> that the topic does not set, if any. It follows the cluster default. Below level 2 this
    /// is not stored, and the limit keeps the value that the default had when the other one was set.
    /// </summary>
    public RetentionLimits InheritedRetention { get; init; }

    /// <summary>Settings that clients of other protocols have given it.</summary>
    public KeptSettings Kept { get; init; } = KeptSettings.None;

    /// <summary>False when something is outside its range.</summary>
    public bool IsValid => OverDefaults(TopicSettings.Default).IsValid;

    /// <summary>What holds for a topic with this configuration.</summary>
    public TopicSettings OverDefaults(TopicSettings defaults) => new(
        ReplicationFactor ?? defaults.ReplicationFactor,
        Acks ?? defaults.Acks,
        SegmentEntriesMax ?? defaults.SegmentEntriesMax,
        SegmentBytesMax ?? defaults.SegmentBytesMax,
        Kept.KeepsEverything ? RetentionBounds.Keep : RetentionOver(defaults.Retention));

    /// <summary>True if the topic sets this limit itself, even to the value of the default.</summary>
    public bool Sets(RetentionLimits limit) => Retention is not null && (InheritedRetention & limit) == 0;

    /// <summary>The configured retention limits, whether or not the cleanup policy applies them.</summary>
    public RetentionBounds RetentionOver(RetentionBounds defaults) => Retention is null ? defaults : InheritedRetention switch
    {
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

/// <summary>Selects limits of <see cref="RetentionBounds"/>. The values are stored.</summary>
[Flags]
public enum RetentionLimits
{
    /// <summary>Neither.</summary>
    None = 0,

    /// <summary>Kafka's <c>retention.ms</c>.</summary>
    Age = 1,

    /// <summary>Kafka's <c>retention.bytes</c>.</summary>
    Bytes = 2,
}

/// <summary>When an append to a topic is acknowledged.</summary>
public enum AckPolicy
{
    /// <summary>Once the leader has taken it in.</summary>
    None = 0,

    /// <summary>Once it is durable on the leader.</summary>
    Leader = 1,

    /// <summary>Once it is durable on an ack quorum of the segment's replicas.</summary>
    Quorum = 2,
}

/// <summary>What a partition keeps, in whole sealed segments. Bounds that are set hold together; none set keeps everything.</summary>
/// <param name="AgeMax">Segments go when their youngest entry is older. Whole milliseconds, 1 ms to <see cref="Limits.RetentionAgeMax"/>.</param>
/// <param name="BytesMax">The oldest segments go while the partition has more. At least 1.</param>
public sealed record RetentionBounds(TimeSpan? AgeMax, long? BytesMax)
{
    /// <summary>Everything stays.</summary>
    public static RetentionBounds Keep { get; } = new(null, null);

    /// <summary>False when a bound is outside its range.</summary>
    public bool IsValid =>
        (AgeMax is not { } age || (age >= TimeSpan.FromMilliseconds(1) && age <= Limits.RetentionAgeMax))
        && BytesMax is null or (> 0 and <= Limits.MetadataNumberMax);

    /// <summary>True if these limits may delete records that <paramref name="other"/> retains.</summary>
    public bool IsShorterThan(RetentionBounds other) =>
        AgeMax < (other.AgeMax ?? TimeSpan.MaxValue) || BytesMax < (other.BytesMax ?? long.MaxValue);
}

/// <summary>Counts the changes of a configuration, from 1: a change names the version that it is based on.</summary>
public readonly record struct ConfigurationVersion(long Value)
{
    /// <summary>A configuration that has not changed yet.</summary>
    public static ConfigurationVersion First => new(1);

    /// <summary>The version after one more change.</summary>
    public ConfigurationVersion Next => new(Value + 1);

    /// <summary>The plain decimal number.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>What holds for the whole cluster.</summary>
/// <param name="TopicDefaults">What topics follow where they say nothing.</param>
public sealed record ClusterConfiguration(TopicSettings TopicDefaults)
{
    /// <summary>What a new cluster starts with.</summary>
    public static ClusterConfiguration Default { get; } = new(TopicSettings.Default);
}

/// <summary>What holds for a topic. See <see cref="TopicConfiguration"/> for the meaning and range of each.</summary>
public sealed record TopicSettings(int ReplicationFactor, AckPolicy Acks, long SegmentEntriesMax, long SegmentBytesMax, RetentionBounds Retention)
{
    /// <summary>What a new cluster starts with.</summary>
    public static TopicSettings Default { get; } =
        new(Limits.ReplicationFactorDefault, AckPolicy.Quorum, Limits.SegmentEntriesDefault, Limits.SegmentBytesDefault, RetentionBounds.Keep);

    /// <summary>False when something is outside its range.</summary>
    public bool IsValid =>
        ReplicationFactor is > 0 and <= Limits.ReplicationFactorMax
        && Acks is AckPolicy.None or AckPolicy.Leader or AckPolicy.Quorum
        && SegmentEntriesMax is > 0 and <= Limits.MetadataNumberMax
        && SegmentBytesMax is > 0 and <= Limits.MetadataNumberMax
        && Retention.IsValid;
}
