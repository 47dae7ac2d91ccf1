using System.Buffers.Binary;

namespace Walrus.Cluster.Coordinators;

/// <summary>The type of a record in a Kafka coordinator's log.</summary>
internal enum CoordinatorEntryKind : byte
{
    /// <summary>An incremental state change.</summary>
    Change = 0,

    /// <summary>A snapshot begins.</summary>
    SnapshotBegins = 1,

    /// <summary>A record of the snapshot.</summary>
    SnapshotRecord = 2,

    /// <summary>Completes a snapshot, which then replaces all earlier state.</summary>
    SnapshotEnds = 3,
}

/// <summary>The header of each record in a Kafka coordinator's log.</summary>
/// <param name="Kind">The record type.</param>
/// <param name="Segment">The segment that the writer led. The record is ignored in any other segment, which fences stale writers.</param>
/// <param name="Number">The snapshot's number, or the change's number since the snapshot. Earlier releases give all changes 0.</param>
/// <param name="Record">The payload. Empty for snapshot markers.</param>
internal readonly record struct CoordinatorEnvelope(
    CoordinatorEntryKind Kind, SegmentNumber Segment, long Number, ReadOnlyMemory<byte> Record)
{
    private const byte Version = 1;
    private const int SegmentAt = 2;
    private const int NumberAt = SegmentAt + sizeof(int);
    private const int HeadBytes = NumberAt + sizeof(long);

    public byte[] Encode()
    {
        byte[] bytes = new byte[HeadBytes + Record.Length];
        bytes[0] = (byte)Kind;
        bytes[1] = Version;
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(SegmentAt), Segment.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(NumberAt), Number);
        Record.Span.CopyTo(bytes.AsSpan(HeadBytes));
        return bytes;
    }

    /// <summary>Returns null for a truncated record, or an unknown type or version.</summary>
    public static CoordinatorEnvelope? Decode(ReadOnlyMemory<byte> bytes)
    {
        ReadOnlySpan<byte> head = bytes.Span;
        return head.Length < HeadBytes || head[0] > (byte)CoordinatorEntryKind.SnapshotEnds || head[1] != Version
            ? null : new CoordinatorEnvelope(
            (CoordinatorEntryKind)head[0],
            new SegmentNumber(BinaryPrimitives.ReadInt32LittleEndian(head[SegmentAt..])),
            BinaryPrimitives.ReadInt64LittleEndian(head[NumberAt..]),
            bytes[HeadBytes..]);
    }
}
