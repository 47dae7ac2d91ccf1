using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>
/// Leader epoch lookups for truncation detection (KIP-320). An epoch starts with a segment, so the metadata has each end offset.
/// </summary>
internal static class Epochs
{
    /// <summary>Returns a segment's leader epoch in Kafka's numbering. Some clients rely on epochs starting at 0.</summary>
    public static int NumberOf(SegmentMetadata segment) => segment.LeaderEpoch.Value - LeaderEpoch.First.Value;

    /// <summary>
    /// Returns the largest epoch not above <paramref name="epoch"/>, with its end offset. An epoch older than all retained segments ends at
    /// the log start offset, or at the end of the segment that compaction merged it into. Returns null for a negative or future epoch.
    /// </summary>
    public static (int Epoch, Offset End)? FindEnd(PartitionMetadata partition, int epoch, Offset logEnd)
    {
        if (epoch > NumberOf(partition.Last) || epoch < 0)
        {
            return null;
        }

        if (epoch < NumberOf(partition.First))
        {
            return (epoch, Offset.Max(partition.CompactedEnd ?? Offset.Zero, partition.Start));
        }

        if (epoch == NumberOf(partition.Last))
        {
            return (epoch, logEnd);
        }

        SegmentMetadata at = partition.First;
        foreach (SegmentMetadata segment in partition.Segments)
        {
            if (NumberOf(segment) > epoch)
            {
                return (NumberOf(at), segment.Base);
            }

            at = segment;
        }

        return (NumberOf(at), logEnd);
    }

    /// <summary>
    /// Returns false if the epoch is open, or its own leader ended it. Only a failover can remove records, and it raises the segment's
    /// fencing epoch. Returns true if the metadata no longer shows how the epoch ended.
    /// </summary>
    public static bool MayBeTruncated(PartitionMetadata partition, int epoch)
    {
        (SegmentNumber Number, SegmentEpoch Epoch) withoutFailover = (SegmentNumber.First, SegmentEpoch.First);
        bool mayBeTruncated = true;
        foreach (SegmentMetadata segment in partition.Segments.TakeWhile(segment => NumberOf(segment) <= epoch))
        {
            if (NumberOf(segment) == epoch && !segment.IsSlot)
            {
                mayBeTruncated = segment.Status != SegmentStatus.Open && (segment.Number, segment.Epoch) != withoutFailover;
            }

            withoutFailover = (segment.Number.Next, segment.Epoch.Next);
        }

        return mayBeTruncated;
    }

    /// <summary>
    /// True if a stale leader epoch is rejected, as in Kafka. While a node is unhealthy, a client may get only stale metadata, so it is
    /// served instead.
    /// </summary>
    /// <remarks>
    /// librdkafka's Fetch is rejected during faults too. It would take records of an epoch that it has not validated yet as a sign of
    /// truncation, and deliver them twice. It requests metadata from any recently used node, so it does not stay stale.
    /// </remarks>
    public static bool FencesStale(ClusterHealth health, bool isLibrdkafkaFetch = false) => health.IsAllHealthy || isLibrdkafkaFetch;

    /// <summary>Validates the leader epoch that a client knows. A negative epoch skips the check.</summary>
    public static KafkaError Check(PartitionMetadata partition, int known, bool fencesStale) =>
        known > NumberOf(partition.Last) ? KafkaError.UnknownLeaderEpoch
        : fencesStale && known >= 0 && known < NumberOf(partition.Last) ? KafkaError.FencedLeaderEpoch
        : KafkaError.None;
}
