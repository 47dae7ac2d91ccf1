using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The settings in effect for a topic, or the cluster's defaults. Names and units: <see cref="SettingNames"/>.</summary>
/// <param name="ReplicationFactor">Replicas of each new segment.</param>
/// <param name="Acks"><c>none</c>, <c>leader</c> or <c>quorum</c>.</param>
/// <param name="SegmentEntries">The entry count at which a segment is rolled over.</param>
/// <param name="SegmentBytes">The size at which a segment is rolled over.</param>
/// <param name="RetentionAge">Milliseconds for which entries are kept; 0 is unlimited.</param>
/// <param name="RetentionBytes">The retention size per partition, in bytes; 0 is unlimited.</param>
internal sealed record SettingsDocument(
    int ReplicationFactor, string Acks, long SegmentEntries, long SegmentBytes, long RetentionAge, long RetentionBytes)
{
    /// <summary>The name of the <see cref="Walrus.Partitioner"/>. Null means <c>crc32c</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Partitioner { get; init; }
}

/// <summary>A topic's overrides of the cluster defaults. A null value means that the topic uses the default.</summary>
/// <param name="ReplicationFactor">Replicas of each new segment.</param>
/// <param name="Acks"><c>none</c>, <c>leader</c> or <c>quorum</c>.</param>
/// <param name="SegmentEntries">The entry count at which a segment is rolled over.</param>
/// <param name="SegmentBytes">The size at which a segment is rolled over.</param>
/// <param name="RetentionAge">Milliseconds for which entries are kept; 0 is unlimited.</param>
/// <param name="RetentionBytes">The retention size per partition, in bytes; 0 is unlimited.</param>
internal sealed record OwnSettingsDocument(
    int? ReplicationFactor, string? Acks, long? SegmentEntries, long? SegmentBytes, long? RetentionAge, long? RetentionBytes)
{
    /// <summary>The name of the <see cref="Walrus.Partitioner"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Partitioner { get; init; }
}
