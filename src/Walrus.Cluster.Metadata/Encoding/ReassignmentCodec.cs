using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>Encodes reassignments (docs/internals/formats/metadata.md).</summary>
internal static class ReassignmentCodec
{
    private const byte SetsFactor = 1;
    private const byte IsLeaderReleased = 2;
    private const byte IsFinished = 4;

    public static MetadataWriter Write(this MetadataWriter into, ReassignPartitions command) =>
        into.Number(command.Topic.Value).List(command.Partitions, static (to, one) => to.Number(one.Number.Value).Write(one.Nodes))
            .Flag(command.SetsFactor);

    public static ReassignPartitions ReadReassignPartitions(this ref MetadataReader from) => new(
        new TopicId(from.Number()),
        from.List(
            PartitionNumber.PartitionsMax,
            static (ref at) => new PartitionReassignment(new PartitionNumber(at.Number(PartitionNumber.PartitionsMax)), ReadNodes(ref at))),
        from.Flag());

    public static MetadataWriter Write(this MetadataWriter into, ImmutableSortedDictionary<PartitionId, RequestedReplicas> table) =>
        into.List(table, static (to, one) => to.Write(one.Key).Write(one.Value.Nodes).Flag(one.Value.IsPending).Byte(FlagsOf(one.Value)));

    public static ImmutableSortedDictionary<PartitionId, RequestedReplicas> ReadReassignments(this ref MetadataReader from)
    {
        ImmutableArray<KeyValuePair<PartitionId, RequestedReplicas>> entries = from.List(
            MetadataRules.SegmentsMax,
            static (ref at) => KeyValuePair.Create(at.ReadPartitionId(), ReadRequested(ref at)));
        from.Require(entries.AscendBy(static entry => entry.Key) && entries.All(static entry => !entry.Value.Nodes.IsEmpty));
        return ClusterMetadata.Empty.Reassignments.SetItems(entries);
    }

    private static byte FlagsOf(RequestedReplicas requested) =>
        (byte)((requested.SetsFactor ? SetsFactor : 0)
            | (requested.IsLeaderReleased ? IsLeaderReleased : 0)
            | (requested.IsFinished ? IsFinished : 0));

    private static RequestedReplicas ReadRequested(ref MetadataReader from)
    {
        RequestedReplicas requested = new(ReadNodes(ref from), from.Flag());
        byte flags = from.Byte(SetsFactor | IsLeaderReleased | IsFinished);
        return requested with
        {
            SetsFactor = (flags & SetsFactor) != 0,
            IsLeaderReleased = (flags & IsLeaderReleased) != 0,
            IsFinished = (flags & IsFinished) != 0,
        };
    }

    private static MetadataWriter Write(this MetadataWriter into, ImmutableArray<NodeId> nodes) =>
        into.List(nodes, static (to, node) => to.Number(node.Value));

    private static ImmutableArray<NodeId> ReadNodes(ref MetadataReader from)
    {
        ImmutableArray<NodeId> nodes = from.List(NodeId.ReplicationFactorMax, static (ref at) => new NodeId(at.Number()));
        return from.Checked(nodes, nodes.IsEmpty || ReplicaSet.TryCreate(nodes) is not null);
    }
}
