using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Chooses further replicas for a segment: by health first, then by zone, disk usage and load.</summary>
internal static class ReplicaSelector
{
    /// <summary>Below this usage, disks count as equally empty, so that load decides.</summary>
    private const int PressureFromPercent = 75;

    /// <summary>Usage is compared in steps. Otherwise a tiny difference would send all new segments to the same node.</summary>
    private const int PressureStepPercent = 5;

    /// <summary>Moves between zones leave this share of a disk free, up to <see cref="HeadroomBytesMax"/>.</summary>
    private const int HeadroomPercent = 10;

    private const long HeadroomBytesMax = 10L << 30;

    /// <summary>
    /// Returns the candidates outside <paramref name="present"/>, best first. Each choice assumes that the earlier ones were taken. Ties
    /// go to the next node ID after <paramref name="leader"/>, which is none for a sealed segment.
    /// </summary>
    public static IEnumerable<NodeId> Additions(PlacementFacts facts, IEnumerable<NodeId> present, NodeId leader = default)
    {
        List<NodeId> chosen = [.. present];
        List<PlacementCandidate> left = [.. facts.Candidates.Where(candidate => !chosen.Contains(candidate.Incarnation.Node))];
        while (left.Count > 0)
        {
            PlacementCandidate best = left
                .OrderByDescending(candidate => facts.CanFollow(candidate, leader))
                .ThenBy(candidate => IsRecoveringInUnusedZone(candidate) ? 0 : candidate.Impairment)
                .ThenBy(PlacementFacts.IsAvoided)
                .ThenBy(candidate => facts.Zones.Neighbors(candidate.Incarnation.Node, chosen))
                .ThenBy(static candidate => candidate.Impairment)
                .ThenBy(DiskPressure)
                .ThenBy(static candidate => candidate.Replicas)
                .ThenBy(candidate => candidate.Incarnation.Node <= leader)
                .First();
            _ = left.Remove(best);
            chosen.Add(best.Incarnation.Node);
            yield return best.Incarnation.Node;
        }

        // Such a node can follow. Without it, one zone could hold the majority that a failover needs.
        bool IsRecoveringInUnusedZone(PlacementCandidate candidate) => !leader.IsNone
            && candidate is { Condition: NodeCondition.Recovering, IsFull: false, Incarnation.Node: var node }
            && facts.Zones.RackOf(node) is not null
            && facts.Zones.Neighbors(node, chosen) == 0;
    }

    /// <summary>Like <see cref="Additions"/>, but chooses among the draining nodes.</summary>
    public static IEnumerable<NodeId> DrainingAdditions(PlacementFacts facts, IEnumerable<NodeId> present, NodeId leader = default) =>
        Additions(facts with { Candidates = facts.Draining }, present, leader);

    /// <summary>
    /// Moves one replica of a sealed segment out of its largest zone. Returns <paramref name="present"/> if no node can improve the spread,
    /// or while a replica is unavailable or unhealthy.
    /// </summary>
    public static ReplicaSet Spread(PlacementFacts facts, ReplicaSet present)
    {
        PlacementCandidate[] sources = [.. facts.Candidates.Where(one => !one.IsUnhealthy && present.Contains(one.Incarnation.Node))];
        if (sources.Length < present.Count || facts.AreDraining)
        {
            return present;
        }

        PlacementFacts targets = facts with { Candidates = [.. facts.Candidates.Where(AcceptsMoves)] };
        NodeId target = Additions(targets, present.Nodes).FirstOrDefault();
        if (target.IsNone || !facts.Zones.IsImprovedBy(present.Nodes, target))
        {
            return present;
        }

        PlacementCandidate source =
            sources.MaxBy(one => (facts.Zones.Neighbors(one.Incarnation.Node, present.Nodes), DiskPressure(one), one.Replicas));
        return ReplicaSet.Of([.. present.Nodes.Replace(source.Incarnation.Node, target)]);
    }

    /// <summary>True if the node may get a replica only to improve the spread. A nearly full disk would soon lose it again.</summary>
    public static bool AcceptsMoves(PlacementCandidate candidate) => candidate is { IsUnhealthy: false, IsFull: false }
        && (candidate.Disk is not { } disk || disk.FreeBytes >= Math.Min(disk.TotalBytes / 100 * HeadroomPercent, HeadroomBytesMax));

    private static int DiskPressure(PlacementCandidate candidate)
    {
        double usedPercent = candidate.Disk is { TotalBytes: > 0 } disk ? 100 - (100.0 * disk.FreeBytes / disk.TotalBytes) : 0;
        return (int)Math.Ceiling(Math.Max(0, usedPercent - PressureFromPercent) / PressureStepPercent);
    }
}
