using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>
/// A change to a topic's settings or to the cluster defaults. Settings that the patch omits stay unchanged. For the JSON form, see
/// <see cref="SettingsPatchJson"/>.
/// </summary>
[JsonConverter(typeof(SettingsPatchConverter))]
public sealed record SettingsPatch
{
    /// <summary>The number of replicas of each new segment, from 1 to 7.</summary>
    public SettingChange<int> ReplicationFactor { get; init; }

    /// <summary>When appends are acknowledged.</summary>
    public SettingChange<AckMode> Acks { get; init; }

    /// <summary>The entry count at which a segment rolls over, from 1 to 2^60.</summary>
    public SettingChange<long> SegmentEntries { get; init; }

    /// <summary>The size in bytes at which a segment rolls over, from 1 to 2^60.</summary>
    public SettingChange<long> SegmentBytes { get; init; }

    /// <summary>
    /// The retention time, in whole milliseconds up to 36,525 days; zero keeps entries of any age.
    /// </summary>
    public SettingChange<TimeSpan> RetentionAge { get; init; }

    /// <summary>
    /// The retention size per partition in bytes, up to 2^60; 0 keeps any number of bytes.
    /// </summary>
    public SettingChange<long> RetentionBytes { get; init; }

    /// <summary>The hash function that maps keys to partitions.</summary>
    public SettingChange<Partitioner> Partitioner { get; init; }

    /// <summary>
    /// The settings that are given by their Kafka names, such as <c>retention.ms</c>. Null if there are none. A null value in the
    /// dictionary resets that setting to its default.
    /// </summary>
    public ImmutableSortedDictionary<string, string?>? Configs { get; init; }

    /// <summary>Validates the change without applying it.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>True if the patch changes no setting.</summary>
    public bool IsEmpty => this == new SettingsPatch { IsDryRun = IsDryRun };

    /// <summary>The error message for the first value that is out of range, or null if all values are in range.</summary>
    public string? Problem =>
        Outside(SettingNames.ReplicationFactor, ReplicationFactor.Value, 1, NodeId.ReplicationFactorMax)
        ?? Outside(SettingNames.SegmentEntries, SegmentEntries.Value, 1, Offset.NumberMax)
        ?? Outside(SettingNames.SegmentBytes, SegmentBytes.Value, 1, Offset.NumberMax)
        ?? Outside(SettingNames.RetentionAge, RetentionAge.Value?.TotalMilliseconds, 0, EntryTimestamp.RetentionAgeMax.TotalMilliseconds)
        ?? Outside(SettingNames.RetentionBytes, RetentionBytes.Value, 0, Offset.NumberMax);

    /// <summary>Adds a setting to <see cref="Configs"/>.</summary>
    public SettingsPatch WithConfig(string name, string? value) =>
        this with { Configs = (Configs ?? ImmutableSortedDictionary.Create<string, string?>(StringComparer.Ordinal)).SetItem(name, value) };

    private static string? Outside(string name, double? value, double min, double max) =>
        value < min || value > max ? RangeText(name, (long)min, (long)max) : null;

    private static string? Outside(string name, long? value, long min, long max) =>
        value < min || value > max ? RangeText(name, min, max) : null;

    private static string RangeText(string name, long min, long max) => $"{name} must be from {min} to {max}";
}
