using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>The segments that a node may write as leader, at most one per partition. The set does not survive a restart.</summary>
public sealed class LeaseSet
{
    private LeaseSet(ImmutableSortedDictionary<PartitionId, Lease> leases) => Leases = leases;

    /// <summary>The empty set, which a node starts with.</summary>
    public static LeaseSet Empty { get; } = new(ImmutableSortedDictionary<PartitionId, Lease>.Empty);

    /// <summary>The leases by partition.</summary>
    public ImmutableSortedDictionary<PartitionId, Lease> Leases { get; }

    /// <summary>
    /// Returns the open segments led by <paramref name="own"/>. Empty if the node was removed or has a newer incarnation.
    /// </summary>
    public static LeaseSet Of(ClusterMetadata state, NodeIncarnation own) => Empty.Advance(ClusterMetadata.Empty, state, own).Leases;

    /// <summary>
    /// Returns the leases in <paramref name="state"/>, and how they differ from this set. This set must hold the leases of the metadata
    /// <paramref name="before"/>, because only the partitions that have changed since then are visited.
    /// </summary>
    internal (LeaseSet Leases, LeaseDiff Diff) Advance(ClusterMetadata before, ClusterMetadata state, NodeIncarnation own)
    {
        if (!MayLead(state, own))
        {
            return (Empty, To(Empty));
        }

        ImmutableSortedDictionary<PartitionId, Lease>.Builder leases = Leases.ToBuilder();
        List<Lease> revoked = [];
        List<Lease> granted = [];
        foreach (PartitionId id in state.PartitionsChangedSince(MayLead(before, own) ? before : ClusterMetadata.Empty))
        {
            Lease? held = Leases.GetValueOrDefault(id);
            Lease? next = state.FindPartition(id)?.Last is { Status: SegmentStatus.Open } last && last.Leader == own
                ? new Lease(id, last.Number, last.Epoch, last.Base, last.Replicas)
                : null;
            if (held is not null && held != next)
            {
                revoked.Add(held);
                _ = leases.Remove(id);
            }

            if (next is not null && held != next)
            {
                granted.Add(next);
                leases.Add(id, next);
            }
        }

        return (new LeaseSet(leases.ToImmutable()), new LeaseDiff([.. revoked], [.. granted]));
    }

    /// <summary>
    /// Returns the leases to revoke and to grant to get from this set to <paramref name="next"/>. A partition whose segment changed appears
    /// in both lists.
    /// </summary>
    public LeaseDiff To(LeaseSet next)
    {
        ImmutableArray<Lease> revoked = [.. Leases.Values.Where(lease => next.Leases.GetValueOrDefault(lease.Partition) != lease)];
        ImmutableArray<Lease> granted = [.. next.Leases.Values.Where(lease => Leases.GetValueOrDefault(lease.Partition) != lease)];
        return new LeaseDiff(revoked, granted);
    }

    private static bool MayLead(ClusterMetadata state, NodeIncarnation own) =>
        state.FindNode(own.Node) is { Status: not NodeStatus.Removed } node && node.CurrentIncarnation == own;
}

/// <summary>
/// A node's right to append to a segment as its leader, according to the node's local metadata. That metadata can be stale, so the replicas
/// also check the epoch of each append to fence a replaced leader.
/// </summary>
public sealed record Lease(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, Offset Base, ReplicaSet Replicas);

/// <summary>A change of leases. Revocations must be applied before grants.</summary>
public sealed record LeaseDiff(ImmutableArray<Lease> Revoked, ImmutableArray<Lease> Granted);
