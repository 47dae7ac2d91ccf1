using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// The leader epochs at which new partitions start. A recreated topic starts above the deleted topic's last epoch, because running Kafka
/// clients ignore metadata with a lower epoch. Other topics start at the first epoch, as in Kafka.
/// </summary>
/// <param name="Floor">
/// The first epoch for every topic name that is not in <paramref name="Deleted"/>. It rises only when that map reaches its size limit and
/// is cleared.
/// </param>
/// <param name="Deleted">The first epoch for a recreated topic, keyed by the deleted topic's name.</param>
public sealed record FirstEpochs(LeaderEpoch Floor, ImmutableSortedDictionary<string, LeaderEpoch> Deleted)
{
    internal const int NamesMax = 10_000;

    /// <summary>
    /// The highest initial leader epoch. It leaves half of the epoch range for the new partition's own segment rollovers.
    /// </summary>
    internal const int EpochMax = SegmentNumber.ValueMax / 2;

    /// <summary>The initial state, before any topic has been deleted.</summary>
    public static FirstEpochs Initial { get; } =
        new(LeaderEpoch.First, ImmutableSortedDictionary.Create<string, LeaderEpoch>(StringComparer.Ordinal));

    /// <summary>The first leader epoch of a new partition of <paramref name="topic"/>.</summary>
    public LeaderEpoch Of(TopicName topic) => Deleted.GetValueOrDefault(topic.Value, Floor);

    internal FirstEpochs AfterDeleting(TopicMetadata topic)
    {
        int last = topic.Partitions.Max(static partition => partition.Last.LeaderEpoch.Value);
        LeaderEpoch next = new(Math.Max(Math.Min(last, EpochMax - 1) + 1, Floor.Value));
        ImmutableSortedDictionary<string, LeaderEpoch> deleted = Deleted.SetItem(topic.Name.Value, next);
        return deleted.Count <= NamesMax ? this with { Deleted = deleted } : Initial with { Floor = deleted.Values.Max() };
    }
}
