using System.Buffers;
using Walrus.Security;

namespace Walrus.Cluster;

/// <summary>The whole state as bytes (docs/formats/metadata.md). Equal states give equal bytes, on every node.</summary>
public static partial class SnapshotCodec
{
    /// <summary>"WMDS".</summary>
    internal const int Magic = 0x5344_4D57;

    /// <summary>The version of the first level.</summary>
    private const byte First = 1;

    /// <summary>The version of level 1. From it on the level follows the version, whatever a later one changes behind it.</summary>
    private const byte Second = 2;

    /// <summary>A node's status and store number are one number, which is the status alone for a node that has never lost its store.</summary>
    private const long StatusPlaces = 4;

    /// <summary>Writes <paramref name="state"/>.</summary>
    public static void Write(ClusterMetadata state, IBufferWriter<byte> into)
    {
        MetadataWriter writer = new(into);
        for (int shift = 0; shift < 32; shift += 8)
        {
            writer.Byte((byte)(Magic >> shift));
        }

        bool isFirst = state.Level == FormatLevel.First;
        writer.Byte(isFirst ? First : Second);
        if (!isFirst)
        {
            writer.Number(state.Level.Value);
            writer.Guid(state.Seed);
        }

        writer.Number(state.Version.Value);
        writer.Guid(state.Cluster.Value);
        writer.Number(state.ConfigurationVersion.Value);
        writer.Write(state.Configuration.TopicDefaults);
        writer.Number(state.NextTopic.Value);
        writer.Number(state.NextNode.Value);
        if (!isFirst)
        {
            writer.Number(state.NextSerial.Value);
            writer.Number(state.NextProducer.Value);
        }

        if (state.Level >= FormatLevel.Two)
        {
            writer.Write(state.Secret);
            writer.Number(state.FirstEpochs.Floor.Value);
            writer.List(state.FirstEpochs.Deleted, static (into, deleted) => into.Name(deleted.Key).Number(deleted.Value.Value));
        }

        writer.List(state.Nodes.Values, (into, node) => Write(into, node, state.Level));
        writer.List(state.Topics.Values, (into, topic) => Write(into, topic, isFirst));

        // Behind everything else, and only once there are users or grants.
        if (!isFirst && state.Access != AccessTable.Empty)
        {
            writer.Write(state.Access);
        }

        // At the first level behind everything else, and only once there is something to say: so a snapshot without it is what it always was.
        if (isFirst && state.NextProducer > ClusterMetadata.Empty.NextProducer)
        {
            writer.Number(state.NextProducer.Value);
        }
    }

    /// <summary>
    /// Reads a state. Null when the bytes are no snapshot of a known version, or one of a state that cannot be
    /// (<see cref="MetadataInvariants"/>): such a state is never taken on.
    /// </summary>
    public static ClusterMetadata? Read(ReadOnlySpan<byte> bytes)
    {
        MetadataReader from = new(bytes);
        ClusterMetadata? state = Read(ref from);
        return state is not null && from.IsAtEnd && MetadataInvariants.Check(state).IsEmpty ? state : null;
    }

    /// <summary>The level of the state in a snapshot, also of one whose version this code does not know; the first when the bytes are none.</summary>
    internal static FormatLevel LevelOf(ReadOnlySpan<byte> bytes)
    {
        MetadataReader from = new(bytes);
        return ReadMagic(ref from) && from.Byte() >= Second && from.ReadLevel() is var level && !from.IsBroken ? level : FormatLevel.First;
    }

    private static MetadataWriter Write(MetadataWriter into, NodeMetadata node, FormatLevel level)
    {
        into.Number(node.Id.Value)
            .Guid(node.Store.Value)
            .Number(node.Incarnation.Value)
            .Number((int)node.Status + (node.StoreNumber * StatusPlaces))
            .Text(node.Name)
            .Write(node.ClientAddress)
            .Write(node.PeerAddress);
        return level >= FormatLevel.Two ? into.Write(node.Listeners).Flag(node.LacksSecret) : into;
    }

    private static MetadataWriter Write(MetadataWriter into, TopicMetadata topic, bool isFirst)
    {
        into.Number(topic.Id.Value);
        if (!isFirst)
        {
            into.Guid(topic.Uuid.Value);
        }

        return into.Name(topic.Name.Value)
            .Number(topic.ConfigurationVersion.Value)
            .Write(topic.Configuration)
            .List(topic.Partitions, (into, partition) => Write(into, partition, isFirst));
    }

    private static MetadataWriter Write(MetadataWriter into, PartitionMetadata partition, bool isFirst)
    {
        into.Number(partition.First.Number.Value);
        into.Number(partition.First.Base.Value);
        if (isFirst)
        {
            return into.List(partition.Segments, SegmentCodec.WriteSegment);
        }

        into.Number(partition.Trimmed);
        into.Number(partition.Segments.Count);
        SegmentMetadata? before = null;
        foreach (SegmentMetadata segment in partition.Segments)
        {
            into.WriteRecord(segment, before);
            before = segment;
        }

        return into;
    }
}
