using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Plans moves of sealed replicas from fuller to emptier disks (docs/internals/decisions/0040-disk-balancing.md). The disks that are passed
/// in belong to the active, healthy nodes.
/// </summary>
internal static class BalancePolicy
{
    public const int MovesPerRoundMax = 10_000;

    /// <summary>The difference in usage up to which two disks count as balanced.</summary>
    public const double Tolerance = 0.10;

    /// <summary>No move fills its target beyond this usage. A nearly full disk is relieved down to it.</summary>
    public const double LowWatermark = 0.85;

    /// <summary>The usage from which a disk is nearly full.</summary>
    public const double HighWatermark = 0.90;

    public static bool IsNearlyFull(DiskUsage disk) => disk.Fraction >= HighWatermark;

    /// <summary>True if replicas should move from <paramref name="source"/> to <paramref name="target"/>.</summary>
    public static bool IsImbalanced(DiskUsage source, DiskUsage target) =>
        source.Fraction - target.Fraction > Tolerance
        && target is { IsFull: false, Fraction: < LowWatermark }
        && (!target.WasRelieved || IsNearlyFull(source));

    /// <summary>True if any two disks are imbalanced. Reads no metadata.</summary>
    public static bool IsImbalanced(IReadOnlyCollection<DiskUsage> disks) =>
        disks.Any(source => disks.Any(target => IsImbalanced(source, target)));

    /// <summary>Plans one round. Each move takes the largest suitable segment between the two disks that differ most.</summary>
    public static ImmutableArray<BalanceMove> Plan(ClusterMetadata state, IReadOnlyCollection<DiskUsage> disks)
    {
        Dictionary<NodeId, PlannedDisk> planned = Inventory(state, disks);
        List<Route> routes =
        [
            .. from source in disks
               from target in disks
               where IsImbalanced(source, target)
               select new Route(planned[source.Node], planned[target.Node]),
        ];
        ZoneSpread zones = new(state.Nodes);
        HashSet<SegmentId> moving = [];
        ImmutableArray<BalanceMove>.Builder moves = ImmutableArray.CreateBuilder<BalanceMove>();
        while (moves.Count < MovesPerRoundMax && routes.MaxBy(static candidate => candidate.Difference) is { } route)
        {
            if (route.TakeNext(zones, moving) is { } move)
            {
                moves.Add(move);
            }
            else
            {
                routes.Remove(route);
            }
        }

        return moves.ToImmutable();
    }

    /// <summary>Checks a planned move against the current metadata and disks, because a round can take hours.</summary>
    public static bool IsStillUseful(BalanceMove move, ClusterMetadata state, IReadOnlyCollection<DiskUsage> disks)
    {
        Dictionary<NodeId, DiskUsage> byNode = disks.ToDictionary(static disk => disk.Node);
        return move.Replicas.Equals(state.FindPartition(move.Segment.Partition)?.Find(move.Segment.Number)?.Replicas)
            && ReassignmentProgress.FindAssigned(state, move.Segment.Partition) is null
            && move.Replicas.Nodes.Append(move.Target).All(byNode.ContainsKey)
            && Fits(byNode[move.Source], byNode[move.Target], move.Bytes)
            && new ZoneSpread(state.Nodes).IsKeptByMove(move.Replicas, move.Source, move.Target);
    }

    /// <summary>True if the move leaves the target with free space, and no fuller than the source.</summary>
    private static bool Fits(DiskUsage source, DiskUsage target, long bytes) =>
        !target.IsFull && target.FractionWith(bytes) <= Math.Min(source.FractionWith(-bytes), LowWatermark);

    private static Dictionary<NodeId, PlannedDisk> Inventory(ClusterMetadata state, IReadOnlyCollection<DiskUsage> disks)
    {
        Dictionary<NodeId, PlannedDisk> planned = disks.ToDictionary(static disk => disk.Node, static disk => new PlannedDisk(disk));
        IEnumerable<SealedSegment> largestFirst =
            from item in state.Partitions()
            let factor = state.SettingsOf(item.Topic).ReplicationFactor
            from segment in item.Partition.Segments
            where segment is { IsSealed: true, IsRemote: false, KnownBytes: > 0 }
            orderby segment.KnownBytes descending
            select new SealedSegment(new SegmentId(item.Id, segment.Number), segment, factor);
        foreach (SealedSegment segment in largestFirst)
        {
            // A segment with too few replicas, on an unhealthy node, or with nodes that an operator has assigned, is left to repair.
            ImmutableArray<NodeId> nodes = segment.Metadata.Replicas.Nodes;
            bool isMovable = nodes.Length >= segment.ReplicationFactor && nodes.All(planned.ContainsKey)
                && ReassignmentProgress.FindAssigned(state, segment.Id.Partition) is null;
            foreach (NodeId node in nodes.Where(planned.ContainsKey))
            {
                planned[node].SealedBytes += segment.Bytes;

                // The replicas that stay must be complete. An incomplete one may move, because a full disk cannot complete it.
                if (isMovable && nodes.All(other => other == node || !planned[other].Usage.Incomplete.Contains(segment.Id)))
                {
                    planned[node].Movable.Add(segment);
                }
            }
        }

        return planned;
    }

    private sealed record SealedSegment(SegmentId Id, SegmentMetadata Metadata, int ReplicationFactor)
    {
        public long Bytes => Metadata.KnownBytes!.Value;
    }

    /// <summary>A disk as it will be after the moves planned so far.</summary>
    private sealed class PlannedDisk(DiskUsage measured)
    {
        private readonly bool _wasNearlyFull = IsNearlyFull(measured);

        public DiskUsage Usage { get; private set; } = measured;

        /// <summary>The size of the sealed replicas that the metadata assigns to the node.</summary>
        public long SealedBytes { get; set; }

        public List<SealedSegment> Movable { get; } = [];

        public bool NeedsRelief => _wasNearlyFull && Usage.Fraction > LowWatermark;

        public double SealedFractionWith(long bytes) => (double)(SealedBytes + bytes) / Usage.Capacity;

        public void Add(long bytes)
        {
            Usage = Usage with { Used = Usage.Used + bytes };
            SealedBytes += bytes;
        }
    }

    /// <summary>Two imbalanced disks. Considers each of the source's segments once.</summary>
    private sealed class Route(PlannedDisk source, PlannedDisk target)
    {
        private int _next;

        public double Difference => source.Usage.Fraction - target.Usage.Fraction;

        /// <summary>Plans the next move and adds its segment to <paramref name="moving"/>. Returns null if no segment is left.</summary>
        public BalanceMove? TakeNext(ZoneSpread zones, HashSet<SegmentId> moving)
        {
            (NodeId from, NodeId to) = (source.Usage.Node, target.Usage.Node);
            while (_next < source.Movable.Count)
            {
                SealedSegment segment = source.Movable[_next++];
                ReplicaSet replicas = segment.Metadata.Replicas;
                if (!replicas.Contains(to) && Improves(segment.Bytes) && zones.IsKeptByMove(replicas, from, to) && moving.Add(segment.Id))
                {
                    source.Add(-segment.Bytes);
                    target.Add(segment.Bytes);
                    return new BalanceMove(segment.Id, segment.Metadata.SealedEnd!.Value, segment.Bytes, replicas, from, to);
                }
            }

            return null;
        }

        /// <summary>
        /// Measured usage lags and includes other programs' files, so a move must also even out the sealed bytes in the metadata. Each
        /// such move lowers the sum of (sealed bytes)² / capacity, so no sequence of them returns to an earlier placement.
        /// </summary>
        private bool Improves(long bytes) =>
            Fits(source.Usage, target.Usage, bytes)
            && (source.NeedsRelief || target.SealedFractionWith(bytes) <= source.SealedFractionWith(-bytes));
    }
}
