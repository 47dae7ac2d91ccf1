using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The invariants between a metadata state and any later one. The tests of the metadata and the explorer also compile this file.
/// </summary>
internal static class StepInvariants
{
    /// <summary>
    /// Returns the violations from <paramref name="before"/> to <paramref name="after"/>, in the format of
    /// <see cref="MetadataInvariants.Check"/>.
    /// </summary>
    public static ImmutableArray<string> Check(ClusterMetadata before, ClusterMetadata after)
    {
        ImmutableArray<string>.Builder found = ImmutableArray.CreateBuilder<string>();
        if (after.Version < before.Version || after.NextTopic < before.NextTopic || after.NextNode < before.NextNode
            || after.NextProducer < before.NextProducer || after.NextSerial < before.NextSerial
            || after.Level < before.Level || (before.Cluster != ClusterId.None && after.Cluster != before.Cluster))
        {
            found.Add("DomainConsistency: a counter of the cluster decreased, or its ID changed");
        }

        foreach ((NodeId id, NodeMetadata old) in before.Nodes)
        {
            if (after.FindNode(id) is not { } node
                || node.Incarnation < old.Incarnation
                || (node.Store == old.Store ? node.StoreNumber != old.StoreNumber : node.StoreNumber <= old.StoreNumber)
                || (old.Status == NodeStatus.Removed && node != old))
            {
                found.Add($"IncarnationsNeverDecrease: node {id}");
            }
        }

        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata old) in before.Partitions())
        {
            if (after.FindTopic(id.Topic) is { } now && !ReferenceEquals(now, topic))
            {
                if (now.Uuid != topic.Uuid && topic.Uuid != TopicUuid.None)
                {
                    found.Add($"DomainConsistency: topic {id.Topic} was {topic.Uuid} and is {now.Uuid}");
                }

                CheckPartition(id, old, now, found);
            }
        }

        return found.ToImmutable();
    }

    private static void CheckPartition(PartitionId id, PartitionMetadata old, TopicMetadata topic, ImmutableArray<string>.Builder found)
    {
        if (topic.Find(id.Number) is not { } partition)
        {
            found.Add($"DomainConsistency: {id} is missing, although its topic exists");
            return;
        }

        if (ReferenceEquals(partition, old))
        {
            return;
        }

        // Only a rebuild inserts segments before the first one.
        bool isAttached =
            partition.First.Number.Value < old.First.Number.Value && old.First.Base <= old.RebuiltAt && partition.First.IsRemote;
        if (partition.Start < old.Start && !isAttached)
        {
            found.Add($"StartNeverBack: {id} started at {old.Start} and now starts at {partition.Start}");
        }

        // A seal in a compacted topic also adds a slot.
        int added = topic.Configuration.Extra.IsCompacted ? 2 : 1;
        if ((partition.First.Number.Value < old.First.Number.Value && !isAttached)
            || partition.First.Number.Value > old.Last.Number.Value + added
            || partition.Last.Number.Value < old.Last.Number.Value || partition.Last.Epoch < old.Last.Epoch)
        {
            found.Add($"EpochsNeverDecrease: the segments of {id} regressed");
        }

        foreach (SegmentMetadata segment in old.Segments)
        {
            if (partition.Find(segment.Number) is { } now && !ReferenceEquals(now, segment))
            {
                // A slot becomes the output of its pass, which starts earlier and ends at the same offset.
                bool isFilled = segment.IsSlot && partition.CompactedEnd == segment.Base && ReferenceEquals(now, partition.First);
                SegmentMetadata filled =
                    segment with { Base = now.Base, SealedLength = now.SealedLength, Holes = now.Holes, Facts = now.Facts };
                CheckSegment(id, isFilled ? filled : segment, now, found);
            }
        }
    }

    /// <summary>
    /// Whether a later incarnation of an empty segment's only node has continued that segment, once or more. Its state then belongs to the
    /// new incarnation.
    /// </summary>
    private static bool HasContinued(SegmentMetadata old, SegmentMetadata now) =>
        !old.IsSealed && now.LeaderEpoch > old.LeaderEpoch && now.Epoch > old.Epoch && now.Leader.Node == old.Leader.Node
        && now.Leader.Incarnation > old.Leader.Incarnation
        && old.Replicas.Count == 1 && now.Base == old.Base && now.Serial == old.Serial && !old.IsSequenced
        && (now.IsSealed || now.Replicas.Equals(old.Replicas));

    private static void CheckSegment(PartitionId id, SegmentMetadata old, SegmentMetadata now, ImmutableArray<string>.Builder found)
    {
        if (HasContinued(old, now))
        {
            return;
        }

        if (now.Leader != old.Leader)
        {
            found.Add($"SingleWriterPerSegment: {id} segment {old.Number} had {old.Leader} and has {now.Leader}");
        }

        if (now.Object != old.Object && !(now.Object?.Generation > (old.Object?.Generation ?? 0)))
        {
            found.Add($"GenerationsIncrease: {id} segment {old.Number} had {old.Object} and has {now.Object}");
        }

        // An upload fills in unknown statistics, and can correct the times of a single replica.
        SegmentTimes? keptTimes = old.Replicas.Count == 1 && now.Object != old.Object ? null : old.Facts.Times;
        SealedSegmentStats factsAfterUpload =
            now.Object is null ? old.Facts : new(old.Facts.Bytes ?? now.Facts.Bytes, keptTimes ?? now.Facts.Times);
        if (now.Status < old.Status
            || now.Base != old.Base
            || (old.IsSealed && (now.SealedLength != old.SealedLength || now.Holes != old.Holes || now.Facts != factsAfterUpload)))
        {
            found.Add($"SealedCountsStable: {id} segment {old.Number}");
        }

        bool hasSpare = now.IsSealed && now.Replicas.Count == old.Replicas.Count + 1 && old.Replicas.Nodes.All(now.Replicas.Contains);
        if (!old.IsSealed && !hasSpare && !now.Replicas.Equals(old.Replicas))
        {
            found.Add($"SingleWriterPerSegment: the replicas of {id} segment {old.Number} changed before it was sealed");
        }

        if (now.LeaderEpoch != old.LeaderEpoch || (old.Serial != SegmentSerial.None && now.Serial != old.Serial))
        {
            found.Add($"DomainConsistency: {id} segment {old.Number} changed its leader epoch or serial");
        }

        if (old.IsSequenced && !now.IsSequenced)
        {
            found.Add($"DomainConsistency: {id} segment {old.Number} is no longer marked as sequenced");
        }

        if (now.Epoch < old.Epoch || (old.IsSealed && now.Epoch != old.Epoch))
        {
            found.Add($"EpochsNeverDecrease: {id} segment {old.Number} had {old.Epoch} and has {now.Epoch}");
        }
    }
}
