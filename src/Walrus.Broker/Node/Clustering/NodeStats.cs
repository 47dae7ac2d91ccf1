using System.Text.Json.Serialization;
using Walrus.Cluster;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// The statistics that a node reports to its peers. Per-partition values are flattened into lists to keep the JSON small.
/// </summary>
internal sealed record NodeStats
{
    /// <summary>Triples of topic ID, partition and high watermark, for each partition that the node leads.</summary>
    public required IReadOnlyList<long> Ends { get; init; }

    /// <summary>The size in bytes of the open segment of each partition in <see cref="Ends"/>.</summary>
    public IReadOnlyList<long>? OpenBytes { get; init; }

    /// <summary>The consumer groups that the node coordinates.</summary>
    public required IReadOnlyList<GroupStats> Groups { get; init; }

    /// <summary>The free bytes on the data volume, or null if unknown.</summary>
    public long? DiskFree { get; init; }

    /// <summary>The size of the data volume, in bytes.</summary>
    public long? DiskSize { get; init; }

    /// <summary>The node's uptime in milliseconds.</summary>
    public long Uptime { get; init; }

    public string? Version { get; init; }

    /// <summary>The produce requests since the start, counted by latency bucket.</summary>
    public IReadOnlyList<long>? ProduceLatencies { get; init; }

    /// <summary>The round of disk balancing that the node is running, or null.</summary>
    public BalanceProgress? Balancing { get; init; }
}

/// <summary>
/// A consumer group's statistics for one topic. <c>Places</c> has four values per partition: the partition number, the committed offset,
/// the count of acknowledged records above that offset, and the in-flight count. <c>Members</c> is null for native groups.
/// </summary>
internal sealed record GroupStats(string Name, long Topic, bool IsKafka, int? Members, IReadOnlyList<long> Places)
{
    /// <summary>The number of values per partition in <see cref="Places"/>.</summary>
    public const int PlaceNumbers = 4;

    /// <summary>Null for a group without a dead-letter topic, and before the first count.</summary>
    public long? OpenLetters { get; init; }

    /// <summary>In Unix milliseconds.</summary>
    public long? OldestLetterTime { get; init; }

    public UnfinishedStats? Unfinished { get; init; }
}

/// <summary>The records that a group has not finished.</summary>
/// <param name="OldestTime">The timestamp of the oldest, in Unix milliseconds. Null if there is none.</param>
/// <param name="NearsRetention">True if retention will soon delete it.</param>
/// <param name="Lost">How many were recently deleted from a queue.</param>
internal sealed record UnfinishedStats(long? OldestTime, bool NearsRetention, long Lost);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(NodeStats))]
internal sealed partial class NodeStatsJson : JsonSerializerContext;
