namespace Walrus.Protocol;

/// <summary>The names of topic settings in JSON and on the command line.</summary>
internal static class SettingNames
{
    /// <summary>The number of replicas of each new segment.</summary>
    public const string ReplicationFactor = "replication_factor";

    /// <summary>When appends are acknowledged: <c>none</c>, <c>leader</c>, <c>quorum</c>.</summary>
    public const string Acks = "acks";

    /// <summary>The entry count at which a segment is rolled over.</summary>
    public const string SegmentEntries = "segment_entries";

    /// <summary>The size at which a segment is rolled over.</summary>
    public const string SegmentBytes = "segment_bytes";

    /// <summary>Milliseconds for which entries are kept; 0 is unlimited.</summary>
    public const string RetentionAge = "retention_age";

    /// <summary>The name of the setting for the retention size per partition, in bytes. 0 is unlimited.</summary>
    public const string RetentionBytes = "retention_bytes";

    /// <summary>The hash function that maps keys to partitions: <c>crc32c</c>, <c>murmur2</c> or <c>crc32</c>.</summary>
    public const string Partitioner = "partitioner";

    /// <summary>A mirror's config for a source topic that sets <c>crc32c</c>, which a topic without a partitioner reports too.</summary>
    internal const string OwnPartitioner = "partitioner.own";

    /// <summary>All setting names, in display order.</summary>
    public static IReadOnlyList<string> All { get; } =
        [ReplicationFactor, Acks, SegmentEntries, SegmentBytes, RetentionAge, RetentionBytes, Partitioner];

    /// <summary>Whether the name has the form of a Kafka topic config. The broker checks whether such a config exists.</summary>
    public static bool IsKafkaName(string name) => name is "preallocate" || name?.Contains('.', StringComparison.Ordinal) == true;

    /// <summary>Returns the mode's name on the wire.</summary>
    public static string WordOf(AckMode mode) => mode switch
    {
        AckMode.None => "none",
        AckMode.Leader => "leader",
        AckMode.Quorum => "quorum",
        _ => throw new ArgumentOutOfRangeException(nameof(mode), mode, "Unknown acknowledgement mode."),
    };

    /// <summary>Parses the wire name of an acks mode. Returns false if the name is unknown.</summary>
    public static bool TryParse(string word, out AckMode mode)
    {
        mode = word switch
        {
            "leader" => AckMode.Leader,
            "quorum" => AckMode.Quorum,
            _ => AckMode.None,
        };
        return mode != AckMode.None || word == "none";
    }
}
