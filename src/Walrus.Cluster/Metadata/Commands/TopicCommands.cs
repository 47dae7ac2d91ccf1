using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>
/// Makes a topic with a first segment in each partition. One that is there already is left as it is: already so when it has as many partitions,
/// a refusal otherwise.
/// </summary>
public sealed record CreateTopic : MetadataCommand
{
    /// <summary>Its name; internal ones are for the platform, which clients are refused before they come here.</summary>
    public required TopicName Name { get; init; }

    /// <summary>
    /// Random, chosen by the proposer: <see cref="TopicUuid.Of(Guid)"/>. None leaves it to the cluster's seed, and at the first level there is none.
    /// </summary>
    public TopicUuid Uuid { get; init; }

    /// <summary>Leader and replicas of the first segment of each partition, by number; their count is the number of partitions.</summary>
    public required ImmutableArray<SegmentAssignment> Partitions { get; init; }

    /// <summary>The first offset of each partition, by number, for a topic that goes on from another one; empty when all begin at 0.</summary>
    public ImmutableArray<Offset> Starts { get; init; } = [];

    /// <summary>True when the proposer did not ask for a number: a topic that is there is right with any.</summary>
    public bool AcceptsAnyCount { get; init; }

    /// <summary>What it wants otherwise than the defaults.</summary>
    public TopicConfiguration Configuration { get; init; } = TopicConfiguration.Default;
}

/// <summary>Appends partitions to a topic, unless another command has done so meanwhile.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Present">How many it has.</param>
/// <param name="Partitions">Leader and replicas of the first segment of each new one; at least 1.</param>
public sealed record AddPartitions(TopicId Topic, int Present, ImmutableArray<SegmentAssignment> Partitions) : MetadataCommand;

/// <summary>Changes what a topic wants otherwise than the defaults. Segments that are there keep their replicas.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Expected">The version that the proposer has seen; another present one refuses, unless the configuration is already so.</param>
/// <param name="Configuration">The new one, whole.</param>
public sealed record ConfigureTopic(TopicId Topic, ConfigurationVersion Expected, TopicConfiguration Configuration) : MetadataCommand;

/// <summary>Deletes a topic and everything in it. Internal topics are refused.</summary>
/// <param name="Topic">Its id, so that a retry cannot hit a new topic of the same name.</param>
public sealed record DeleteTopic(TopicId Topic) : MetadataCommand;
