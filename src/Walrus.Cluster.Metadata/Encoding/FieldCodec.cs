using System.Collections.Immutable;
using Walrus.Peers;

namespace Walrus.Cluster.Metadata;

/// <summary>Encodes the field types that commands, results and snapshots share.</summary>
internal static class FieldCodec
{
    public static MetadataWriter Write(this MetadataWriter into, NodeIncarnation incarnation) =>
        into.Number(incarnation.Node.Value).Number(incarnation.Incarnation.Value);

    public static NodeIncarnation ReadNodeIncarnation(this ref MetadataReader from) =>
        new(new NodeId(from.Number()), new Incarnation(from.Number()));

    /// <summary>Reads a format level above 0. Level 0 is implied by encodings without this field.</summary>
    public static FormatLevel ReadLevel(this ref MetadataReader from)
    {
        FormatLevel level = new(from.Number(int.MaxValue));
        return from.Checked(level, level > FormatLevel.First);
    }

    public static MetadataWriter Write(this MetadataWriter into, PartitionId id) => into.Number(id.Topic.Value).Number(id.Number.Value);

    public static PartitionId ReadPartitionId(this ref MetadataReader from) =>
        new(new TopicId(from.Number()), new PartitionNumber(from.Number(int.MaxValue)));

    public static SegmentNumber ReadSegmentNumber(this ref MetadataReader from) => new(from.Number(SegmentNumber.ValueMax));

    public static MetadataWriter Write(this MetadataWriter into, NodeAddress address) => into.Text(address.Host).Number(address.Port);

    public static NodeAddress ReadAddress(this ref MetadataReader from)
    {
        from.Require(NodeAddress.TryCreate(from.Text(NodeAddress.HostCharsMax), from.Number(ushort.MaxValue), out NodeAddress address));
        return address;
    }

    public static MetadataWriter Write(this MetadataWriter into, AdvertisedListeners listeners) =>
        into.List(listeners.Items, static (into, listener) => into.Text(listener.Name).Write(listener.Address));

    public static AdvertisedListeners ReadListeners(this ref MetadataReader from)
    {
        AdvertisedListeners listeners = new(from.List(
            AdvertisedListeners.CountMax,
            static (ref from) => new AdvertisedListener(from.Text(AdvertisedListeners.NameCharsMax), from.ReadAddress())));
        return from.Checked(listeners, listeners.IsValid);
    }

    public static MetadataWriter Write(this MetadataWriter into, ClusterSecret? secret) => into.Blob(secret is null ? [] : secret.Key);

    public static ClusterSecret? ReadSecret(this ref MetadataReader from)
    {
        ReadOnlySpan<byte> key = from.Blob(ClusterSecret.Length);
        return from.Checked(ClusterSecret.From(key), key.Length is 0 or ClusterSecret.Length);
    }

    public static string ReadNodeName(this ref MetadataReader from)
    {
        string name = from.Text(NodeMetadata.NodeNameCharsMax);
        return from.Checked(name, NodeMetadata.IsName(name));
    }

    public static MetadataWriter WriteRack(this MetadataWriter into, string? rack) => into.Text(rack ?? "");

    public static string? ReadRack(this ref MetadataReader from)
    {
        string rack = from.Text(NodeMetadata.NodeNameCharsMax);
        return rack.Length == 0 ? null : from.Checked(rack, NodeMetadata.IsName(rack));
    }

    public static TopicName ReadTopicName(this ref MetadataReader from)
    {
        from.Require(TopicName.TryParse(from.Name(), out TopicName name));
        return name;
    }

    /// <summary>Reads a valid, non-empty topic UUID.</summary>
    public static TopicUuid ReadTopicUuid(this ref MetadataReader from)
    {
        Guid value = from.Guid();
        TopicUuid uuid = TopicUuid.Of(value);
        return from.Checked(uuid, uuid.Value == value);
    }

    public static MetadataWriter Write(this MetadataWriter into, ReplicaSet replicas) =>
        into.List(replicas.Nodes, static (into, node) => into.Number(node.Value));

    /// <summary>Reads a replica set. If it is invalid or unsorted, fails the reader and returns a placeholder.</summary>
    public static ReplicaSet ReadReplicas(this ref MetadataReader from)
    {
        ImmutableArray<NodeId> nodes = from.List(NodeId.ReplicationFactorMax, static (ref from) => new NodeId(from.Number()));
        return ReplicaSet.TryOfSorted(nodes) ?? from.Checked(ReplicaSet.Of(new NodeId(1)), isSound: false);
    }

    public static MetadataWriter Write(this MetadataWriter into, SegmentAssignment assignment) =>
        into.Write(assignment.Leader).Write(assignment.Replicas);

    public static SegmentAssignment ReadAssignment(this ref MetadataReader from) => new(from.ReadNodeIncarnation(), from.ReadReplicas());
}
