using System.Buffers.Binary;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>The type of a <see cref="FenceRecord"/>.</summary>
internal enum FenceRecordKind : byte
{
    /// <summary>
    /// A failover made the replica reject its old leader. The record holds the failover's epoch and the replica's end offset at that time.
    /// </summary>
    Promised = 1,

    /// <summary>The replica may have lost acknowledged records.</summary>
    Doubted = 2,

    /// <summary>
    /// A failover reopened the empty segment under a new leader, so the replica accepts appends again.
    /// </summary>
    Continued = 3,
}

/// <summary>
/// A stored record that a replica of an unsealed segment was fenced against its leader, was reopened, or may have lost data
/// (docs/internals/formats/replication.md). <paramref name="Epoch"/> is the failover's epoch for a fence, and otherwise 0.
/// <paramref name="End"/> is the replica's end offset when the record was written.
/// </summary>
internal readonly record struct FenceRecord(FenceRecordKind Kind, SegmentId Segment, SegmentEpoch Epoch, Offset End)
{
    public const int Bytes =
        sizeof(byte) // version
        + sizeof(byte) // kind
        + sizeof(ushort) // zero
        + sizeof(int) // partition
        + sizeof(long) // topic
        + sizeof(int) // segment
        + sizeof(int) // zero
        + sizeof(long) // epoch
        + sizeof(long); // end

    private const byte Version = 1;

    public void Write(Span<byte> into)
    {
        into[..Bytes].Clear();
        into[0] = Version;
        into[1] = (byte)Kind;
        BinaryPrimitives.WriteInt32LittleEndian(into[4..], Segment.Partition.Number.Value);
        BinaryPrimitives.WriteInt64LittleEndian(into[8..], Segment.Partition.Topic.Value);
        BinaryPrimitives.WriteInt32LittleEndian(into[16..], Segment.Number.Value);
        BinaryPrimitives.WriteInt64LittleEndian(into[24..], Epoch.Value);
        BinaryPrimitives.WriteInt64LittleEndian(into[32..], End.Value);
    }

    /// <summary>Returns false if the record is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out FenceRecord note)
    {
        SpanReader reader = new(bytes);
        reader.Require(Version);
        FenceRecordKind kind = (FenceRecordKind)reader.Byte((byte)FenceRecordKind.Continued);
        _ = reader.UInt16();
        PartitionNumber partition = new(reader.Int32());
        SegmentId segment = new(new PartitionId(new TopicId(reader.Int64()), partition), new SegmentNumber(reader.Int32()));
        _ = reader.Int32();
        note = new FenceRecord(kind, segment, new SegmentEpoch(reader.Natural()), new Offset(reader.Natural()));
        return reader.IsComplete && kind >= FenceRecordKind.Promised;
    }
}
