namespace Walrus.Cluster.Metadata;

/// <summary>The outcome of applying a metadata command.</summary>
public enum MetadataOutcome
{
    /// <summary>The command was applied.</summary>
    Done = 0,

    /// <summary>Success without a change, because the requested state already exists.</summary>
    AlreadyApplied = 1,

    /// <summary>The command was rejected; see <see cref="MetadataResult.Rejection"/>.</summary>
    Refused = 2,
}

/// <summary>The deterministic result of a metadata command. Properties that do not apply have default values.</summary>
public sealed record MetadataResult(MetadataOutcome Outcome)
{
    /// <summary>The reason for a rejection.</summary>
    public MetadataError Rejection { get; init; }

    /// <summary>The topic that the command created or addressed.</summary>
    public TopicId Topic { get; init; }

    /// <summary>The affected node, with its registered incarnation.</summary>
    public NodeIncarnation Node { get; init; }

    /// <summary>The current configuration version.</summary>
    public ConfigurationVersion Version { get; init; }

    /// <summary>The current metadata of the addressed segment.</summary>
    public SegmentMetadata? Segment { get; init; }

    /// <summary>The partition's current last segment, for seal commands.</summary>
    public SegmentMetadata? Open { get; init; }

    /// <summary>A command-specific number, such as a partition count or the first reserved producer ID.</summary>
    public long Count { get; init; }

    /// <summary>True unless the command was rejected.</summary>
    public bool IsSuccess => Outcome != MetadataOutcome.Refused;

    /// <summary>Creates a rejection.</summary>
    internal static MetadataResult Reject(MetadataError rejection, NodeIncarnation node = default) =>
        new(MetadataOutcome.Refused) { Rejection = rejection, Node = node };
}
