using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// How old the entries of a new copy are: as old as the originals, by the younger of two replicas. Retention goes by most of the copies, so ages taken from one
/// replica would let a single wrong clock count twice, and delete entries early.
/// </summary>
internal static class OriginalAges
{
    /// <summary>
    /// Asks the replicas. Null when too few answer, or the segment is still being sealed: the entries are new in this copy then, and stay longer rather than
    /// shorter.
    /// </summary>
    public static async ValueTask<IReadOnlyList<StoredAge>?> AskAsync(IClusterView view, ISegmentPeers peers, SegmentId id, CancellationToken cancellationToken)
    {
        if (view.State.FindPartition(id.Partition)?.Find(id.Number) is not { IsSealed: true } segment)
        {
            return null;
        }

        List<IReadOnlyList<StoredAge>> said = [];
        foreach (NodeId node in segment.Replicas.Nodes.Where(node => node != view.Own.Node && view.IsLive(node)))
        {
            if (await peers.AgesAsync(node, new AgesRequest(id, 0), cancellationToken) is { Ages.IsEmpty: false } copy)
            {
                said.Add(copy.Ages);
            }

            if (said.Count == Math.Min(2, segment.Replicas.Count))
            {
                return Younger(said[0], said[^1]);
            }
        }

        return null;
    }

    /// <summary>For each offset the lesser of two ages. Each list ascends by offset, and its first age also holds for the offsets before it.</summary>
    internal static StoredAge[] Younger(IReadOnlyList<StoredAge> one, IReadOnlyList<StoredAge> other) =>
        [.. one.Concat(other).Select(stored => stored.From).Distinct().Order().Select(from => new StoredAge(from, TimeSpan.FromTicks(Math.Min(TicksAt(one, from), TicksAt(other, from)))))];

    private static long TicksAt(IReadOnlyList<StoredAge> ages, Offset at) => ages.LastOrDefault(stored => stored.From <= at, ages[0]).Age.Ticks;
}
