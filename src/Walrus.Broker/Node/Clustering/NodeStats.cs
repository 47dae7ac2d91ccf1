using System.Text.Json.Serialization;

namespace Walrus.Broker.Node.Clustering;

/// <summary>How a node stands, as it tells the others. Numbers lie flat in lists, because there may be thousands.</summary>
internal sealed record NodeStats
{
    /// <summary>For each partition whose open segment it leads: topic, partition, and the offset behind the last entry that readers see.</summary>
    public required IReadOnlyList<long> Ends { get; init; }

    /// <summary>The consumer groups that it owns.</summary>
    public required IReadOnlyList<GroupStats> Groups { get; init; }

    /// <summary>Bytes that may still be written to the volume of its store; null when it cannot tell.</summary>
    public long? DiskFree { get; init; }

    /// <summary>Bytes of that volume.</summary>
    public long? DiskSize { get; init; }

    /// <summary>Milliseconds since its start.</summary>
    public long Uptime { get; init; }

    /// <summary>Its build.</summary>
    public string? Version { get; init; }
}

/// <summary>A consumer group in one topic.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Topic">The topic's id.</param>
/// <param name="IsKafka">True for one of Kafka's clients.</param>
/// <param name="Members">Consumers that take part; null where members are not counted.</param>
/// <param name="Places">
/// For each partition of which something is known: its number, the position, entries above it that are done with, entries that consumers have.
/// </param>
internal sealed record GroupStats(string Name, long Topic, bool IsKafka, int? Members, IReadOnlyList<long> Places)
{
    /// <summary>Numbers for each partition in <see cref="Places"/>.</summary>
    public const int PlaceNumbers = 4;
}

/// <summary>Serialisers made at build time.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(NodeStats))]
internal sealed partial class NodeStatsJson : JsonSerializerContext;
