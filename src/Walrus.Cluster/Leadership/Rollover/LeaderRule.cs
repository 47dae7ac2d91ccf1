using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Says where a partition's leader and replicas belong, and why (docs/cluster.md, "Leaders"). Pure.</summary>
internal static class LeaderRule
{
    /// <summary>Returns null if the open segment is where it belongs, or if too few nodes are eligible. The first reason wins.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="partition">A partition that this node leads.</param>
    /// <param name="full">The limit that the open segment has reached, or null.</param>
    public static RolloverDecision? Decide(LeaderContext cluster, LedPartition partition, RolloverReason? full)
    {
        if (PlaceAsRequested(cluster, partition) is { } requested)
        {
            return Decision(cluster, partition, RolloverReason.Reassignment, requested);
        }

        AllowedNodes allowed = AllowedNodes.Of(cluster, partition);
        if (FindLeaderFault(cluster, partition) is { } fault)
        {
            // Rotation would overload the next node, which would pass the same partitions on again.
            SegmentAssignment? leastLoaded = SegmentPlacement.AfterFailover(allowed.Placement, partition.Segment, allowed.Factor);
            return Decision(cluster, partition, fault, leastLoaded);
        }

        RolloverReason? reason = FindReturn(cluster, partition, allowed)
            ?? full
            ?? FindFullFollower(cluster, partition, allowed)
            ?? FindMisplacement(cluster, partition, allowed);
        if (reason is { } why)
        {
            bool rotates = partition.Kind == LeaderKind.Rotating && why == full;
            return Place(cluster, partition, why, keepsLeader: !rotates);
        }

        return MayBalance(cluster, partition)
            ? Decision(cluster, partition, RolloverReason.Balance, cluster.Balance?.Next(partition, cluster.Placement, allowed))
            : null;
    }

    /// <summary>Places the next segment of a rollover that is due anyway. A leader that may not lead is replaced in any case.</summary>
    public static RolloverDecision? Place(LeaderContext cluster, LedPartition partition, RolloverReason reason, bool keepsLeader)
    {
        AllowedNodes allowed = AllowedNodes.Of(cluster, partition);
        SegmentAssignment? next = SegmentPlacement.AfterRollover(allowed.Placement, partition.Segment, allowed.Factor, keepsLeader);
        return Decision(cluster, partition, reason, next);
    }

    /// <summary>Returns null unless a reassignment is pending and all of its nodes are ready.</summary>
    private static SegmentAssignment? PlaceAsRequested(LeaderContext cluster, LedPartition partition) =>
        cluster.State.Reassignments.GetValueOrDefault(partition.Id) is { IsPending: true } pending
            ? SegmentPlacement.AsRequested(cluster.Placement, pending.Nodes, pending.SetsFactor ? 1 : partition.Settings.ReplicationFactor)
            : null;

    /// <summary>Returns this node's fault if another node would do better.</summary>
    private static RolloverReason? FindLeaderFault(LeaderContext cluster, LedPartition partition)
    {
        PlacementFacts placement = cluster.Placement;
        if (cluster.IsOwnDiskFull && placement.HaveRoom(partition.Settings))
        {
            return RolloverReason.LeaderFull;
        }

        NodeId own = partition.Segment.Leader.Node;
        bool mustResign = placement.Health.HasFault(own) && placement.Leaders.All(candidate => candidate.Incarnation.Node != own);
        return mustResign ? RolloverReason.LeaderUnhealthy : null;
    }

    /// <summary>A partition that a fault has moved off its requested replicas returns to them.</summary>
    private static RolloverReason? FindReturn(LeaderContext cluster, LedPartition partition, AllowedNodes allowed)
    {
        bool isElsewhere = allowed.Requested?.AreReplicasOf(partition.Segment) == false;
        return isElsewhere ? RolloverReason.Reassignment : null;
    }

    /// <summary>
    /// A follower is replaced as soon as its disk is full. If a second follower's disk filled up too, commits could stall, and a rollover
    /// would no longer be possible.
    /// </summary>
    private static RolloverReason? FindFullFollower(LeaderContext cluster, LedPartition partition, AllowedNodes allowed)
    {
        ImmutableArray<PlacementCandidate> candidates = cluster.Placement.Candidates;
        int full = candidates.Count(candidate => candidate.IsFull && partition.Segment.Replicas.Contains(candidate.Incarnation.Node));
        int unavoidable = Math.Min(allowed.Factor, candidates.Length) - candidates.Count(static candidate => !candidate.IsFull);
        return !cluster.IsOwnDiskFull && full > Math.Max(0, unavoidable) ? RolloverReason.FollowerFull : null;
    }

    private static RolloverReason? FindMisplacement(LeaderContext cluster, LedPartition partition, AllowedNodes allowed)
    {
        ImmutableArray<PlacementCandidate> candidates = cluster.Placement.Candidates;
        SegmentMetadata segment = partition.Segment;
        if (cluster.Placement.AreDraining)
        {
            return null; // All reachable nodes are draining, so a rollover would only pass leadership among them.
        }

        if (FindOwn(cluster, partition) is not { } own)
        {
            return candidates.IsEmpty ? null : RolloverReason.LeaderDrains;
        }

        bool isShort = segment.Replicas.Count < Math.Min(allowed.Factor, cluster.Placement.Reachable.Length);
        if (isShort || partition.Open.HasReplicaLostItsStore || HasReplicaToDrop(cluster, segment, allowed))
        {
            return RolloverReason.Replicas;
        }

        bool improvesSpread = !own.IsFull && SegmentPlacement.CanImproveSpread(allowed.Placement, segment, allowed.Factor);
        return improvesSpread ? RolloverReason.Zones : null;
    }

    /// <summary>A draining node stays a replica until an active node can take its place, or the factor no longer needs it.</summary>
    private static bool HasReplicaToDrop(LeaderContext cluster, SegmentMetadata segment, AllowedNodes allowed)
    {
        bool isDrainerNeeded = segment.Replicas.Count <= allowed.Factor
            && cluster.Placement.Candidates.All(candidate => segment.Replicas.Contains(candidate.Incarnation.Node));
        return segment.Replicas.Nodes.Any(node => cluster.State.FindNode(node)?.Status switch
        {
            NodeStatus.Alive => false,
            NodeStatus.Draining => !isDrainerNeeded,
            _ => true,
        });
    }

    private static bool MayBalance(LeaderContext cluster, LedPartition partition)
    {
        // A leader with a full disk that no node can relieve keeps leading, so that appends fail with a disk-full error.
        if (cluster.Placement.AreDraining || FindOwn(cluster, partition) is not { IsFull: false })
        {
            return false;
        }

        // Tools verify a reassignment's leader, so it stays until something else has moved it. A follower's fault does not.
        RequestedReplicas? requested = cluster.State.Reassignments.GetValueOrDefault(partition.Id);
        return requested is not { IsLeaderReleased: false } || !requested.AreMetBy(partition.Segment);
    }

    /// <summary>Returns null if this node may not lead.</summary>
    private static PlacementCandidate? FindOwn(LeaderContext cluster, LedPartition partition)
    {
        foreach (PlacementCandidate candidate in cluster.Placement.Candidates)
        {
            if (candidate.Incarnation.Node == partition.Segment.Leader.Node)
            {
                return candidate;
            }
        }

        return null;
    }

    private static RolloverDecision? Decision(LeaderContext cluster, LedPartition partition, RolloverReason reason, SegmentAssignment? next)
    {
        if (next is null)
        {
            return null;
        }

        RolloverDecision decision = new(partition.Id, partition.Open.Segment, partition.Open.Epoch, reason, next);
        bool isFull = reason is RolloverReason.Entries or RolloverReason.Bytes;
        bool rotates = partition.Kind == LeaderKind.Rotating && (isFull || partition.Segment.Origin.Rotates);
        bool moves = next.Leader.Node != partition.Segment.Leader.Node;
        LeaderChange change = moves ? Explain(cluster, partition, reason) : LeaderChange.None;
        return decision with { Origin = new SegmentOrigin(change, rotates) };
    }

    /// <summary>The rollover's reason need not be the leader's: a draining node also leaves a segment that happens to be full.</summary>
    private static LeaderChange Explain(LeaderContext cluster, LedPartition partition, RolloverReason reason) => reason switch
    {
        RolloverReason.Reassignment => LeaderChange.Reassignment,
        RolloverReason.Balance => LeaderChange.Balance,
        _ when cluster.State.FindNode(partition.Segment.Leader.Node) is not { Status: NodeStatus.Alive } => LeaderChange.Drain,
        RolloverReason.LeaderDrains => LeaderChange.Shutdown,
        _ when cluster.Placement.Health.Stopping.Contains(partition.Segment.Leader.Node) => LeaderChange.Shutdown,
        RolloverReason.Entries or RolloverReason.Bytes when partition.Kind == LeaderKind.Rotating => LeaderChange.Rotation,
        _ when cluster.IsOwnDiskFull || FindOwn(cluster, partition) is { IsFull: true } => LeaderChange.DiskFull,
        _ => LeaderChange.Unhealthy,
    };
}
