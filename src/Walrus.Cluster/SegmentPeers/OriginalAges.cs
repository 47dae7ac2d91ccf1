using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Determines how old a newly copied replica's records are for time-based retention, using the younger of the ages that two existing
/// replicas report. Records expire when a majority of replicas agree, so taking the ages from one replica would let one wrong clock count
/// twice.
/// </summary>
internal static class OriginalAges
{
    /// <summary>
    /// Queries the replicas. Returns null if too few respond or the segment is not sealed; the records then count as new and are retained
    /// longer.
    /// </summary>
    public static async ValueTask<IReadOnlyList<StoredAge>?> AskAsync(
        IClusterView view, ISegmentPeers peers, SegmentId id, CancellationToken cancellationToken)
    {
        if (view.State.FindPartition(id.Partition)?.Find(id.Number) is not { IsSealed: true } segment)
        {
            return null;
        }

        List<IReadOnlyList<StoredAge>> reported = [];
        foreach (NodeId node in segment.Replicas.Nodes.Where(node => node != view.Own.Node && view.IsLive(node)))
        {
            if (await peers.AgesAsync(node, new AgesRequest(id, 0), cancellationToken) is { Ages.IsEmpty: false } copy)
            {
                reported.Add(copy.Ages);
            }

            if (reported.Count == Math.Min(2, segment.Replicas.Count))
            {
                return Younger(reported[0], reported[^1]);
            }
        }

        return null;
    }

    /// <summary>
    /// Merges two replicas' lists of record ages, taking the lower age for each offset. Each list is sorted by offset, and its first age
    /// also applies to earlier offsets.
    /// </summary>
    internal static StoredAge[] Younger(IReadOnlyList<StoredAge> one, IReadOnlyList<StoredAge> other) =>
        [
            .. one.Concat(other).Select(stored => stored.From).Distinct().Order()
            .Select(from => new StoredAge(from, TimeSpan.FromTicks(Math.Min(TicksAt(one, from), TicksAt(other, from))))),
        ];

    private static long TicksAt(IReadOnlyList<StoredAge> ages, Offset at) =>
        ages.LastOrDefault(stored => stored.From <= at, ages[0]).Age.Ticks;
}
