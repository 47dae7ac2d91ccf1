using System.Buffers.Binary;
using Walrus.Cluster;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>What an entry of <see cref="GroupTopic"/> is.</summary>
internal enum GroupEntryKind : byte
{
    /// <summary>A record that changes what was before.</summary>
    Change = 0,

    /// <summary>A snapshot begins.</summary>
    SnapshotBegins = 1,

    /// <summary>A record of the snapshot.</summary>
    SnapshotRecord = 2,

    /// <summary>The snapshot is whole, and stands for everything before it.</summary>
    SnapshotEnds = 3,
}

/// <summary>What stands before a record in <see cref="GroupTopic"/> (docs/formats/kafka-groups.md).</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Segment">The segment that its writer led: in any other one it does not count.</param>
/// <param name="Snapshot">Which snapshot it belongs to; 0 for a change.</param>
/// <param name="Record">The record; empty at the ends of a snapshot.</param>
internal readonly record struct GroupEnvelope(GroupEntryKind Kind, SegmentNumber Segment, long Snapshot, ReadOnlyMemory<byte> Record)
{
    private const byte Version = 1;
    private const int SegmentAt = 2;
    private const int SnapshotAt = SegmentAt + sizeof(int);
    private const int HeadBytes = SnapshotAt + sizeof(long);

    /// <summary>The bytes of an entry.</summary>
    public byte[] Encode()
    {
        byte[] bytes = new byte[HeadBytes + Record.Length];
        bytes[0] = (byte)Kind;
        bytes[1] = Version;
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(SegmentAt), Segment.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(SnapshotAt), Snapshot);
        Record.Span.CopyTo(bytes.AsSpan(HeadBytes));
        return bytes;
    }

    /// <summary>Null for bytes that this build does not understand.</summary>
    public static GroupEnvelope? Decode(ReadOnlyMemory<byte> bytes)
    {
        ReadOnlySpan<byte> head = bytes.Span;
        return head.Length < HeadBytes || head[0] > (byte)GroupEntryKind.SnapshotEnds || head[1] != Version ? null : new GroupEnvelope(
            (GroupEntryKind)head[0],
            new SegmentNumber(BinaryPrimitives.ReadInt32LittleEndian(head[SegmentAt..])),
            BinaryPrimitives.ReadInt64LittleEndian(head[SnapshotAt..]),
            bytes[HeadBytes..]);
    }
}
