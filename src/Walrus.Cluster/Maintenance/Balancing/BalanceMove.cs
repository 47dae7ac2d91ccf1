using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>A planned move of one replica of a sealed segment, whose current replica set is <paramref name="Replicas"/>.</summary>
internal sealed record BalanceMove(SegmentId Segment, Offset SealedEnd, long Bytes, ReplicaSet Replicas, NodeId Source, NodeId Target)
{
    /// <summary>Returns the reassignments in order. Consecutive replica sets must overlap, so an only replica moves in two steps.</summary>
    public ReplicaMove[] Steps()
    {
        ReplicaSet wanted = ReplicaSet.Of([.. Replicas.Nodes.Remove(Source), Target]);
        if (wanted.Overlaps(Replicas))
        {
            return [new ReplicaMove(Segment, SealedEnd, Replicas, wanted)];
        }

        ReplicaSet both = ReplicaSet.Of(Source, Target);
        return [new ReplicaMove(Segment, SealedEnd, Replicas, both), new ReplicaMove(Segment, SealedEnd, both, wanted)];
    }
}
