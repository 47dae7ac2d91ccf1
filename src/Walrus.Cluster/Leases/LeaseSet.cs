using System.Collections.Immutable;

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
    public static LeaseSet Of(ClusterMetadata state, NodeIncarnation own)
    {
        if (state.FindNode(own.Node) is not { } node || node.Life != own || node.Status == NodeStatus.Removed)
        {
            return Empty;
        }

        ImmutableSortedDictionary<PartitionId, Lease>.Builder leases = ImmutableSortedDictionary.CreateBuilder<PartitionId, Lease>();
        foreach ((PartitionId id, _, PartitionMetadata partition) in state.Partitions())
        {
            SegmentMetadata last = partition.Last;
            if (last.Status == SegmentStatus.Open && last.Leader == own)
            {
                leases.Add(id, new Lease(id, last.Number, last.Epoch, last.Base, last.Replicas));
            }
        }

        return new LeaseSet(leases.ToImmutable());
    }

    /// <summary>Returns the difference to <paramref name="next"/>. A partition whose segment changed is both revoked and granted.</summary>
    public LeaseDiff To(LeaseSet next)
    {
        ImmutableArray<Lease> revoked = [.. Leases.Values.Where(lease => next.Leases.GetValueOrDefault(lease.Partition) != lease)];
        ImmutableArray<Lease> granted = [.. next.Leases.Values.Where(lease => Leases.GetValueOrDefault(lease.Partition) != lease)];
        return new LeaseDiff(revoked, granted);
    }
}

/// <summary>
/// A node's right to append to a segment, according to its local metadata. This is only a first check: replicas enforce fencing by the
/// epoch in each append.
/// </summary>
public sealed record Lease(PartitionId Partition, SegmentNumber Segment, SegmentEpoch Epoch, Offset Base, ReplicaSet Replicas);

/// <summary>A change of leases. Revocations must be applied before grants.</summary>
public sealed record LeaseDiff(ImmutableArray<Lease> Revoked, ImmutableArray<Lease> Granted);
