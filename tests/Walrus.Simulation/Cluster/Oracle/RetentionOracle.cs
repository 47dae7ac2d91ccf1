using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Checks each trim. Only topics with retention are trimmed, and no further than their limits require, even with wrong clocks.
/// </summary>
internal sealed class RetentionOracle(ClusterPlan plan, SimLoop loop, EntryOracle entries)
{
    /// <summary>The most clocks that are wrong at once. A minority of a segment's replicas cannot expire a record.</summary>
    private readonly int _clocksWrong = plan.WrongClocks;

    private readonly Dictionary<PartitionId, Offset> _starts = [];
    private readonly Dictionary<TopicName, RetentionBounds> _overrides = [];

    public ReplicaSizes Sizes { get; } = new();

    /// <summary>Replaces a topic's planned retention.</summary>
    public void Override(TopicName topic, RetentionBounds bounds) => _overrides[topic] = bounds;

    /// <summary>Records a request to move the partition's start offset.</summary>
    public void MayBegin(PartitionId partition, Offset start) =>
        _starts[partition] = Offset.Max(start, _starts.GetValueOrDefault(partition));

    /// <summary>Compares a metadata state with the previous one.</summary>
    /// <exception cref="ClusterViolationException">A segment was deleted that had to be retained.</exception>
    public void Look(ClusterMetadata before, ClusterMetadata after)
    {
        if (ReferenceEquals(before.Topics, after.Topics))
        {
            return;
        }

        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata was) in before.Partitions())
        {
            if (!topic.IsInternal && !topic.IsSchedule && after.FindPartition(id) is { } left && left.First.Number != was.First.Number
                && topic.Configuration.Extra is not { Mirror: not null, IsCompacted: true }
                && !plan.Topics.Any(planned => planned.Name == topic.Name && planned.Configuration.Extra.IsCompacted))
            {
                Judge(id, BoundsOf(topic), was, left);
            }
        }
    }

    private RetentionBounds BoundsOf(TopicMetadata topic) => _overrides.TryGetValue(topic.Name, out RetentionBounds? bounds)
        ? bounds
        : plan.Topics.First(planned => planned.Name == topic.Name).Configuration.Retention ?? RetentionBounds.Keep;

    private void Judge(PartitionId id, RetentionBounds bounds, PartitionMetadata was, PartitionMetadata left)
    {
        if (was.Segments.LastOrDefault(
            segment => segment.Number.Value < left.First.Number.Value && segment.SealedLength > 0) is not { } gone)
        {
            return; // The deleted segments were empty.
        }

        if (gone.SealedEnd <= _starts.GetValueOrDefault(id))
        {
            return;
        }

        long kept = left.Segments.Sum(segment => Math.Max(segment.Facts.Bytes ?? 0, Sizes.LargestOf(new SegmentId(id, segment.Number))));
        bool isTooLarge = kept >= bounds.BytesMax;
        bool isTooOld = bounds.AgeMax is { } age
            && (_clocksWrong
                > (gone.IsRemote ? Math.Min(plan.NodeCount, TopicConfiguration.ReplicationFactorDefault) : gone.Replicas.Count) / 2
                || entries.SentAt(id, gone.SealedEnd!.Value.Value - 1) is not { } sent
                || sent + age.Ticks <= loop.Now);
        if (!isTooLarge && !isTooOld)
        {
            throw new ClusterViolationException(
                "RetentionKeepsWhatItMust",
                $"{id} was trimmed to {left.Start}, but must retain {bounds}. The remaining segments have {kept} bytes.");
        }
    }
}
