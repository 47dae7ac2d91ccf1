using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>A topic's identity, configuration and partitions.</summary>
public sealed record TopicMetadata
{
    /// <summary>The numeric ID within this cluster.</summary>
    public required TopicId Id { get; init; }

    /// <summary>The globally unique topic ID. <see cref="TopicUuid.None"/> at format level 0.</summary>
    public TopicUuid Uuid { get; init; }

    /// <summary>The name, unique among existing topics.</summary>
    public required TopicName Name { get; init; }

    /// <summary>The topic's overrides of the cluster defaults.</summary>
    public required TopicConfiguration Configuration { get; init; }

    /// <summary>Counts the changes of <see cref="Configuration"/>.</summary>
    public required ConfigurationVersion ConfigurationVersion { get; init; }

    /// <summary>The partitions, indexed by number.</summary>
    public required ImmutableArray<PartitionMetadata> Partitions { get; init; }

    /// <summary>
    /// True for the broker's own topics, such as <c>__walrus_cursors</c>, which clients cannot see. False for other names that start with
    /// two underscores, because Kafka tools use such names.
    /// </summary>
    public bool IsInternal => Name.IsReserved;

    /// <summary>True for a mirror topic that has not been promoted. Only its mirror may append to it.</summary>
    internal bool IsMirror => Configuration.Extra.Mirror is { PromotedEnd: null };

    /// <summary>True if a running mirror may write the offsets of this topic's groups.</summary>
    internal bool FollowsSourceAt(DateTimeOffset now) =>
        IsMirror && now.ToUnixTimeMilliseconds() >= (Configuration.Extra.Mirror!.SealedUntilMs ?? long.MinValue);

    internal bool IsSchedule => Configuration.Extra.ScheduleTarget is not null;

    /// <summary>The partition of that number, or null.</summary>
    public PartitionMetadata? Find(PartitionNumber number) =>
        number.Value >= 0 && number.Value < Partitions.Length ? Partitions[number.Value] : null;

    /// <summary>Returns the ID of a partition of this topic.</summary>
    public PartitionId PartitionId(int number) => new(Id, new PartitionNumber(number));
}
