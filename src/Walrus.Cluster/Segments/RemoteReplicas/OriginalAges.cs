using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Determines how old a newly copied replica's records are for time-based retention, using the lower of the ages that two existing replicas
/// report. Records expire when a majority of replicas agree that they are too old. If the ages came from a single replica, that replica's
/// wrong clock would count twice towards the majority.
/// </summary>
internal static class OriginalAges
{
    /// <summary>
    /// Returns the ages of a segment's records as its existing replicas report them. Returns null if too few respond or the segment is not
    /// sealed. The copied records then count as new and are retained longer.
    /// </summary>
    public static async ValueTask<IReadOnlyList<StoredAge>?> AskAsync(
        IClusterView view, ISegmentPeers peers, SegmentId id, CancellationToken cancellationToken)
    {
        PartitionMetadata? partition = view.State.FindPartition(id.Partition);
        if (partition?.FindStored(id.Number) is not { IsSealed: true } segment)
        {
            return null;
        }

        // For compaction output, query only the node that wrote it. That node has already merged the record ages of two replicas.
        return partition.PendingOutput?.Number == id.Number
            ? await QueryAsync(peers, id, [partition.Compaction.Pending!.Worker.Node], replicas: 1, cancellationToken)
            : await QueryAsync(
                peers, id, segment.Replicas.Nodes.Where(node => node != view.Own.Node && view.IsLive(node)), segment.Replicas.Count,
                cancellationToken);
    }

    /// <summary>Returns the part of a list of record ages that covers the offsets from <paramref name="start"/> on.</summary>
    public static IEnumerable<StoredAge> From(IReadOnlyList<StoredAge> ages, Offset start) =>
        ages.Where((_, i) => i + 1 >= ages.Count || ages[i + 1].From > start);

    /// <summary>
    /// Queries <paramref name="nodes"/> until two have reported record ages, and returns the lower age for each offset. One report suffices
    /// if the segment has only one replica. Returns null if too few nodes report.
    /// </summary>
    public static async ValueTask<IReadOnlyList<StoredAge>?> QueryAsync(
        ISegmentPeers peers, SegmentId id, IEnumerable<NodeId> nodes, int replicas, CancellationToken cancellationToken)
    {
        List<IReadOnlyList<StoredAge>> reported = [];
        foreach (NodeId node in nodes)
        {
            if (await peers.AgesAsync(node, new AgesRequest(id, 0), cancellationToken) is { Ages.IsEmpty: false } copy)
            {
                reported.Add(copy.Ages);
            }

            if (reported.Count == Math.Min(2, replicas))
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
