using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>The totals of a cluster's tiered storage.</summary>
/// <param name="Objects">The number of uploaded segments.</param>
/// <param name="ObjectBytes">The total size of the uploaded segments.</param>
/// <param name="Pending">The number of sealed segments that are waiting to be uploaded.</param>
/// <param name="PendingBytes">The size of one replica of the pending segments.</param>
/// <param name="PendingAge">The time since the last record arrived in the oldest pending segment.</param>
internal readonly record struct TierTotals(long Objects, long ObjectBytes, long Pending, long PendingBytes, TimeSpan PendingAge)
{
    public static TierTotals Of(ClusterMetadata state, DateTimeOffset now)
    {
        PartitionTiers[] all =
            state.TierId == Guid.Empty ? [] : [.. state.Partitions().Select(static item => PartitionTiers.Of(item.Partition))];
        SegmentMetadata[] pending =
            [.. TierPolicy.PartitionsOf(state).SelectMany(static item => PartitionTiers.Of(item.Partition).Pending)];
        long? oldest = pending.Min(static segment => segment.Facts.Times?.Last.UnixMilliseconds);
        return new TierTotals(
            all.Sum(static tiers => tiers.Objects),
            all.Sum(static tiers => tiers.ObjectBytes),
            pending.Length,
            pending.Sum(static segment => segment.KnownBytes ?? 0),
            TimeSpan.FromMilliseconds(Math.Max(0, now.ToUnixTimeMilliseconds() - oldest ?? 0)));
    }
}
