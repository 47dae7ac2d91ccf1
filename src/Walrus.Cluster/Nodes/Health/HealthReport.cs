using System.Buffers;
using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>What a node tells all other nodes about itself (docs/internals/formats/health.md).</summary>
/// <param name="From">The node that the report describes. Another node may have forwarded the report.</param>
/// <param name="Sequence">Increases with each report of the incarnation.</param>
/// <param name="Condition">The node's assessment of itself.</param>
/// <param name="Disk">The node's disk measurements.</param>
/// <param name="Unreachable">The members to which the node has no connection.</param>
internal sealed record HealthReport(
    NodeIncarnation From, long Sequence, NodeCondition Condition, DiskHealth Disk, ImmutableArray<NodeId> Unreachable)
{
    private const byte Version = 1;

    /// <summary>The same fields, from a node that is stopping.</summary>
    private const byte StoppingVersion = 2;

    /// <summary>True during a graceful stop.</summary>
    public bool IsStopping { get; init; }

    /// <summary>Returns null if the bytes are malformed.</summary>
    public static HealthReport? TryDecode(ReadOnlySpan<byte> bytes)
    {
        MetadataReader reader = new(bytes);
        byte version = reader.Byte();
        reader.Require(version is Version or StoppingVersion);
        NodeIncarnation from = reader.ReadNodeIncarnation();
        long sequence = reader.Number();
        NodeCondition condition = (NodeCondition)reader.Byte((byte)NodeCondition.DiskHung);
        TimeSpan delay = TimeSpan.FromMilliseconds(reader.Number(int.MaxValue));
        DiskSpace space = new(reader.Number(), reader.Number());
        reader.Require(space.FreeBytes <= space.TotalBytes);
        DiskHealth disk = new(delay, space.TotalBytes > 0 ? space : null, reader.Flag());
        ImmutableArray<NodeId> unreachable = reader.List(NodeId.ClusterNodesMax, static (ref list) => new NodeId(list.Number()));
        HealthReport report = new(from, sequence, condition, disk, unreachable) { IsStopping = version == StoppingVersion };
        return reader.IsAtEnd ? report : null;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        ArrayBufferWriter<byte> bytes = new();
        _ = new MetadataWriter(bytes)
            .Byte(IsStopping ? StoppingVersion : Version)
            .Write(From)
            .Number(Sequence)
            .Byte((byte)Condition)
            .Number((long)Math.Clamp(Disk.Delay.TotalMilliseconds, 0, int.MaxValue))
            .Number(Math.Min(Disk.Space?.TotalBytes ?? 0, Offset.NumberMax))
            .Number(Math.Min(Disk.Space?.FreeBytes ?? 0, Offset.NumberMax))
            .Flag(Disk.IsFull)
            .List(Unreachable, static (list, node) => list.Number(node.Value));
        return bytes.WrittenMemory;
    }

    /// <summary>Compares two reports of one node. Forwarded reports can arrive twice and out of order.</summary>
    public bool IsNewerThan(HealthReport other) =>
        From == other.From ? Sequence > other.Sequence : From.Incarnation > other.From.Incarnation;
}
