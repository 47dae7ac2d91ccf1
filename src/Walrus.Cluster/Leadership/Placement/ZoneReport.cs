using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>States for each zone whether the cluster stays readable and writable without it.</summary>
/// <param name="Zones">The zones, sorted by name. Empty if no node has a rack.</param>
/// <param name="NodesWithoutRack">The members whose zone is unknown.</param>
/// <param name="MisplacedSegments">The segments whose replicas could be spread more evenly over the active nodes.</param>
internal sealed record ZoneReport(ImmutableArray<ZoneLoss> Zones, ImmutableArray<NodeId> NodesWithoutRack, long MisplacedSegments)
{
    /// <summary>Creates the report. Scans all segments if any node has a rack.</summary>
    /// <param name="state">The metadata.</param>
    /// <param name="voters">The node IDs of the Raft voters.</param>
    /// <param name="isAvailable">Identifies the nodes that work now. The others count as lost together with each zone.</param>
    public static ZoneReport Of(ClusterMetadata state, IReadOnlyCollection<NodeId> voters, Func<NodeId, bool> isAvailable)
    {
        NodeMetadata[] members = [.. state.Nodes.Values.Where(static node => node.Status != NodeStatus.Removed)];
        SortedSet<string> racks = new(members.Select(static node => node.Rack).OfType<string>(), StringComparer.Ordinal);
        ImmutableArray<NodeId> withoutRack = NodesIn(null);
        SegmentGroup[] groups = racks.Count == 0 ? [] : GroupSegments(state);
        ZoneSpread spread = new(state.Nodes);
        return new ZoneReport([.. racks.Select(LossOf)], withoutRack, Count(group => spread.IsMisplaced(group.Replicas.Nodes)));

        ZoneLoss LossOf(string rack)
        {
            HashSet<NodeId> left = [.. members.Where(node => node.Rack != rack && isAvailable(node.Id)).Select(static node => node.Id)];
            return new ZoneLoss(rack, NodesIn(rack))
            {
                Voters = voters.Count,
                VotersLeft = voters.Count(left.Contains),
                OpenSegmentsAtRisk = Count(group => group.IsOpen && group.Replicas.Nodes.Count(left.Contains) < group.Replicas.AckQuorum),
                SealedSegmentsAtRisk = Count(group => group.HasOnlyCopies && !group.Replicas.Nodes.Any(left.Contains)),
                NodesWithoutRack = withoutRack.Length,
            };
        }

        ImmutableArray<NodeId> NodesIn(string? rack) => [.. members.Where(node => node.Rack == rack).Select(static node => node.Id)];

        long Count(Func<SegmentGroup, bool> matches) => groups.Where(matches).Sum(static group => (long)group.Count);
    }

    private static SegmentGroup[] GroupSegments(ClusterMetadata state) =>
    [
        .. state.Partitions()
            .SelectMany(static item => item.Partition.Segments)
            .Where(static segment => segment is { IsSlot: false, IsRemote: false })
            .CountBy(static segment =>
                new SegmentGroup(segment.Replicas, !segment.IsSealed, segment is { SealedLength: > 0, Object: null }))
            .Select(static counted => counted.Key with { Count = counted.Value }),
    ];

    /// <summary>Segments with the same replicas. <c>HasOnlyCopies</c> marks sealed records that are not in the object store.</summary>
    private readonly record struct SegmentGroup(ReplicaSet Replicas, bool IsOpen, bool HasOnlyCopies, int Count = 0);
}

/// <summary>The consequences of losing all nodes of one zone.</summary>
internal sealed record ZoneLoss(string Rack, ImmutableArray<NodeId> Nodes)
{
    public required int Voters { get; init; }

    /// <summary>The available Raft voters outside the zone.</summary>
    public required int VotersLeft { get; init; }

    /// <summary>The open segments that would be left without a majority of their replicas.</summary>
    public required long OpenSegmentsAtRisk { get; init; }

    /// <summary>The sealed segments that would be left without a replica, and are not in the object store.</summary>
    public required long SealedSegmentsAtRisk { get; init; }

    /// <summary>The number of members that may be in this zone too.</summary>
    public required int NodesWithoutRack { get; init; }

    public bool CanBeLost => !Reasons().Any();

    /// <summary>Returns one phrase for each reason why the zone cannot be lost.</summary>
    public IEnumerable<string> Reasons()
    {
        if (2 * VotersLeft <= Voters)
        {
            yield return $"{VotersLeft} of {Counted(Voters, "Raft voter")} would remain, which is not a majority";
        }

        if (OpenSegmentsAtRisk > 0)
        {
            yield return $"{Counted(OpenSegmentsAtRisk, "partition")} would have no majority of replicas";
        }

        if (SealedSegmentsAtRisk > 0)
        {
            yield return $"{Counted(SealedSegmentsAtRisk, "sealed segment")} would have no replica";
        }

        if (NodesWithoutRack > 0)
        {
            yield return $"{Counted(NodesWithoutRack, "node")} without --rack may be in this zone too";
        }
    }

    private static string Counted(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
