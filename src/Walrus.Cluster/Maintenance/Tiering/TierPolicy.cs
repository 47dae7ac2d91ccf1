using System.Runtime.CompilerServices;
using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;

namespace Walrus.Cluster;

/// <summary>
/// Summarizes which of a partition's sealed segments are on local disks and which are in the object store. Segments are listed oldest
/// first.
/// </summary>
/// <param name="Local">The non-empty segments that have replicas on local disks.</param>
/// <param name="Pending">The segments in <paramref name="Local"/> that have not been uploaded.</param>
/// <param name="LocalBytes">The size of one replica of <paramref name="Local"/>.</param>
/// <param name="Objects">The number of uploaded segments.</param>
/// <param name="ObjectBytes">The total size of the uploaded segments.</param>
internal sealed record PartitionTiers(SegmentMetadata[] Local, SegmentMetadata[] Pending, long LocalBytes, long Objects, long ObjectBytes)
{
    private static readonly ConditionalWeakTable<PartitionMetadata, PartitionTiers> Known = [];

    /// <summary>Returns the partition's summary, which is computed once for each version of the partition's metadata.</summary>
    public static PartitionTiers Of(PartitionMetadata partition) => Known.GetValue(partition, static partition =>
    {
        SegmentMetadata[] local =
            [.. partition.Segments.Where(segment => !segment.IsRemote && segment.SealedEnd > Offset.Max(segment.Base, partition.Start))];
        return new PartitionTiers(
            local,
            [.. local.Where(static segment => segment.Object is null)],
            local.Sum(static segment => segment.KnownBytes ?? 0),
            partition.Segments.Count(static segment => segment.Object is not null),
            partition.Segments.Sum(static segment => segment.Object?.Length ?? 0));
    });
}

/// <summary>Decides which segments are rolled over, uploaded and dropped, and which objects are obsolete.</summary>
internal static class TierPolicy
{
    /// <summary>Returns the topic's tiered storage settings, or null if its segments are not to be uploaded.</summary>
    public static TierSettings? SettingsOf(TopicMetadata? topic) =>
        topic is { IsInternal: false } ? TierSettings.Of(topic.Configuration.Extra) : null;

    /// <summary>The partitions whose segments are to be uploaded.</summary>
    public static IEnumerable<(PartitionId Id, TierSettings Settings, PartitionMetadata Partition)> PartitionsOf(ClusterMetadata state) =>
        from topic in state.Topics.Values
        let settings = SettingsOf(topic)
        where settings is not null
        from item in topic.Partitions.Index()
        select (topic.PartitionId(item.Index), settings, item.Item);

    /// <summary>Returns the newest uploaded segment that has no pending upload before it, or null.</summary>
    public static SegmentMetadata? LastUploaded(PartitionMetadata partition)
    {
        int pending = PartitionTiers.Of(partition).Pending.FirstOrDefault()?.Number.Value ?? int.MaxValue;
        return partition.Segments.FindLast(segment => segment.Object is not null && segment.Number.Value < pending);
    }

    public static bool ShouldRoll(
        ClusterMetadata state, OpenSegmentFacts open, EntryTimestamp now, TimeSpan minAge, SegmentAllowance allowance)
    {
        if (open is not { Entries: > 0, IsStuck: false, FirstAppend: { } first }
            || state.FindTopic(open.Partition.Topic) is not { } topic || SettingsOf(topic) is not { } settings)
        {
            return false;
        }

        long age = now.UnixMilliseconds - first.UnixMilliseconds;
        return age >= Math.Max(settings.SegmentMs, minAge.TotalMilliseconds) && age >= allowance.MinAgeOf(topic)?.TotalMilliseconds;
    }

    /// <summary>
    /// Returns a node's rank in the order in which live replicas try to upload a segment, or null if the node is not a live replica. The
    /// order rotates with the segment's serial number, which spreads the work.
    /// </summary>
    public static int? UploadRank(SegmentMetadata segment, NodeId node, Func<NodeId, bool> isLive)
    {
        int first = (int)(segment.Serial.Value % segment.Replicas.Count);
        NodeId[] order = [.. segment.Replicas.Nodes[first..].Concat(segment.Replicas.Nodes[..first]).Where(isLive)];
        return Array.IndexOf(order, node) is >= 0 and var rank ? rank : null;
    }

    /// <summary>
    /// Returns the uploaded segments that are beyond the local retention. The open segment does not count towards the size limit.
    /// </summary>
    public static IEnumerable<SegmentMetadata> Expired(PartitionMetadata partition, TierSettings settings, EntryTimestamp now)
    {
        PartitionTiers tiers = PartitionTiers.Of(partition);
        long newerBytes = tiers.LocalBytes;
        foreach (SegmentMetadata segment in tiers.Local)
        {
            newerBytes -= segment.KnownBytes ?? 0;
            if (segment is not { Object: not null, Facts.Times.Last: var last }
                || !(newerBytes >= settings.LocalRetentionBytes
                    || now.UnixMilliseconds - last.UnixMilliseconds >= settings.LocalRetentionMs))
            {
                yield break;
            }

            if (!partition.HoldsProducerState(segment))
            {
                yield return segment;
            }
        }
    }

    /// <summary>
    /// True for a compacted segment whose replicas retention needs in order to trim it. Such a segment never expires as a whole, because
    /// each pass adds the newest records.
    /// </summary>
    public static bool RetentionNeedsReplicas(PartitionMetadata partition, SegmentMetadata segment, RetentionBounds retention)
    {
        bool needsAges = retention.AgeMax is not null && partition.Compaction.Arrivals is null;

        // The margin is larger than the excess that size retention tolerates, so the trim is certain to happen.
        bool needsSizes = partition.Trimmed == 0 && segment.KnownBytes - retention.BytesMax > retention.BytesMax / 8;
        return partition.Compaction.Last?.Segment == segment.Number && (needsAges || needsSizes);
    }

    /// <summary>
    /// True if the metadata can never refer to the object. <paramref name="topic"/> is the topic with the key's UUID, or null if there is
    /// none. The topic must come from metadata that is at least as new as the listing that returned the key.
    /// </summary>
    public static bool IsObsolete(SegmentKey key, TopicMetadata? topic)
    {
        if (topic?.Find(key.Partition) is not { } partition)
        {
            return topic is null;
        }

        // A rebuild leaves an empty segment without replicas in place of an object that it could not use.
        if (partition.Find(key.Segment) is { IsRemote: true, IsSlot: false, Object: null })
        {
            return true;
        }

        // Keep the segments that compaction replaced until the compacted segment is uploaded. Rebuilding a lost cluster would need them.
        return key.Segment.Value < partition.First.Number.Value
            ? !(partition is { CompactedEnd: not null, First.Object: null } && SettingsOf(topic) is not null)
            : partition.Find(key.Segment)?.Object is { } named && named.Generation >= key.Generation && named.Id != key.Id;
    }

    /// <summary>Returns the key prefixes under which a change of the metadata has made objects obsolete.</summary>
    public static IEnumerable<string> PrefixesToSweep(ClusterMetadata before, ClusterMetadata after) =>
        (from id in after.PartitionsChangedSince(before)
         let old = before.FindTopic(id.Topic)
         let topic = after.FindTopic(id.Topic)
         let was = old?.Find(id.Number)
         where SettingsOf(old) is not null || SettingsOf(topic) is not null || (was is not null && PartitionTiers.Of(was).Objects > 0)
         let now = topic?.Find(id.Number)
         where now is null || now.First.Number != (was?.First.Number ?? SegmentNumber.First)
             || (now.CompactedEnd is not null && now.First.Object != was?.First.Object)
         select topic is null ? SegmentKey.PrefixOf(old.Uuid.Value) : SegmentKey.PrefixOf(topic.Uuid.Value, id.Number))
        .Distinct(StringComparer.Ordinal);
}
