using System.Buffers;
using Walrus.Security;

namespace Walrus.Cluster.Metadata;

/// <summary>The deterministic snapshot encoding of the cluster metadata (docs/internals/formats/metadata.md).</summary>
public static partial class SnapshotCodec
{
    /// <summary>The ASCII bytes "WMDS".</summary>
    internal const int Magic = 0x5344_4D57;

    /// <summary>The snapshot version of format level 0.</summary>
    private const byte First = 1;

    /// <summary>
    /// The snapshot version from format level 1. Every future version must also put the format level directly after the version byte, so
    /// that older builds can read it.
    /// </summary>
    private const byte Second = 2;

    /// <summary>
    /// The multiplier that packs a node's status and its count of disk replacements into one number: status + replacements * 4.
    /// </summary>
    private const long StatusPlaces = 4;

    /// <summary>Encodes a snapshot.</summary>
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
            writer.Write(state.Schemas);
            writer.Guid(state.TierId).Flag(state.IsRebuilt);
        }

        if (state.Level >= FormatLevel.Three)
        {
            writer.Number(state.SecretGeneration).Write(state.PreviousSecret).Write(state.Queues);
        }

        if (state.Level >= FormatLevel.Four)
        {
            writer.Write(state.Reassignments);
        }

        writer.List(state.Nodes.Values, (into, node) => Write(into, node, state.Level));
        writer.List(state.Topics.Values, (into, topic) => Write(into, topic, state.Level));

        // An optional trailer, present only if the access table is not empty.
        if (!isFirst && state.Access != AccessTable.Empty)
        {
            writer.Write(state.Access);
        }

        // At format level 0, the next producer ID is an optional trailer, so that snapshots written without it stay valid.
        if (isFirst && state.NextProducer > ClusterMetadata.Empty.NextProducer)
        {
            writer.Number(state.NextProducer.Value);
        }
    }

    /// <summary>
    /// Decodes a snapshot. Returns null if it is malformed, has an unknown version or violates <see cref="MetadataInvariants"/>.
    /// </summary>
    public static ClusterMetadata? Read(ReadOnlySpan<byte> bytes)
    {
        MetadataReader from = new(bytes);
        ClusterMetadata? state = Read(ref from);
        return state is not null && from.IsAtEnd && MetadataInvariants.Check(state).IsEmpty ? state : null;
    }

    /// <summary>Reads a snapshot's format level, even for an unknown version. Returns level 0 for invalid input.</summary>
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
        if (level >= FormatLevel.Two)
        {
            into.Write(node.Listeners).Flag(node.LacksSecret);
        }

        return level >= FormatLevel.Three ? into.WriteRack(node.Rack) : into;
    }

    private static MetadataWriter Write(MetadataWriter into, TopicMetadata topic, FormatLevel level)
    {
        into.Number(topic.Id.Value);
        if (level > FormatLevel.First)
        {
            into.Guid(topic.Uuid.Value);
        }

        return into.Name(topic.Name.Value)
            .Number(topic.ConfigurationVersion.Value)
            .Write(topic.Configuration)
            .List(topic.Partitions, (into, partition) => Write(into, partition, level));
    }

    private static MetadataWriter Write(MetadataWriter into, PartitionMetadata partition, FormatLevel level)
    {
        into.Number(partition.First.Number.Value);
        into.Number(partition.First.Base.Value);
        if (level == FormatLevel.First)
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

        if (level >= FormatLevel.Two)
        {
            into.Write(partition.Compaction).Number(partition.RebuiltAt.Value);
        }

        if (level >= FormatLevel.Six)
        {
            into.Flag(partition.Loss is not null);
        }

        return partition.Loss is { } loss ? into.Write(loss) : into;
    }
}
