using System.Buffers;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>The canonical encoding of cursor topic records (docs/internals/formats/cursors.md).</summary>
internal static class CursorRecordCodec
{
    private const byte Version = 2;
    private const byte VersionWithoutNewest = 1; // Does not record which segment was the newest when a position was reached.

    private enum Kind : byte
    {
        Moved = 1,
        Placed = 2,
        Dropped = 3,
        QueueCreated = 4,
        QueueAcknowledged = 5,
        QueuePlaced = 6,
        QueueDropped = 7,
        QueueFailed = 8,
        GroupStarted = 9,
        Begin = 16,
        Piece = 17,
        End = 18,
        QueuesPiece = 19,
    }

    public static void Write(IBufferWriter<byte> into, CursorRecord record)
    {
        MetadataWriter writer = new(into);
        _ = record switch
        {
            CursorMoved moved => writer.Begin(Kind.Moved, record).Write(moved.To),
            CursorPlaced placed => writer.Begin(Kind.Placed, record).Write(placed.To),
            CursorDropped dropped => writer.Begin(Kind.Dropped, record).Write(dropped.Key),
            CursorsBegin begin => writer.Begin(Kind.Begin, record).Number(begin.Snapshot).Number(begin.Cursors),
            CursorsPiece piece => writer.Begin(Kind.Piece, record).Number(piece.Snapshot).List(piece.Cursors, Write),
            CursorsEnd end => writer.Begin(Kind.End, record).Number(end.Snapshot).Number(end.Cursors),
            QueueFailed failed => writer.Begin(Kind.QueueFailed, record)
                .Write(failed.Key).Number(failed.Partition.Value).Number(failed.Newest.Value).Write(failed.Failures),
            QueueCreated { Starts.IsEmpty: false } started => writer.Begin(Kind.GroupStarted, record)
                .Write(started.Key).Write(started.Stamp).List(started.Starts, QueueRecordCodec.Write),
            QueueCreated created => writer.Begin(Kind.QueueCreated, record).Write(created.Key).Write(created.Stamp),
            QueueAcknowledged acknowledged =>
                writer.Begin(Kind.QueueAcknowledged, record).Write(acknowledged.Key).List(acknowledged.Parts, QueueRecordCodec.Write),
            QueuePlaced placed => writer.Begin(Kind.QueuePlaced, record)
                .Write(placed.Key).Number(placed.Partition.Value)
                .Write(placed.Stamp)
                .Number(placed.Position.Value)
                .Number(placed.Newest.Value),
            QueueDropped dropped => writer.Begin(Kind.QueueDropped, record).Write(dropped.Key),
            QueuesPiece piece => writer.Begin(Kind.QueuesPiece, record).Number(piece.Snapshot).List(piece.Items, QueueRecordCodec.Write),
        };
    }

    public static byte[] Encode(CursorRecord record)
    {
        ArrayBufferWriter<byte> into = new();
        Write(into, record);
        return into.WrittenSpan.ToArray();
    }

    /// <summary>Returns null if the record is malformed or has an unknown version.</summary>
    public static CursorRecord? Decode(ReadOnlySpan<byte> bytes)
    {
        MetadataReader reader = new(bytes);
        byte version = reader.Byte();
        if (version is not (Version or VersionWithoutNewest))
        {
            return null;
        }

        bool hasNewest = version != VersionWithoutNewest;
        Kind kind = (Kind)reader.Byte();
        SegmentNumber segment = reader.ReadSegmentNumber();
        CursorRecord? record = kind switch
        {
            Kind.Moved => new CursorMoved(segment, ReadPosition(ref reader, hasNewest)),
            Kind.Placed => new CursorPlaced(segment, ReadPosition(ref reader, hasNewest)),
            Kind.Dropped => new CursorDropped(segment, ReadKey(ref reader)),
            Kind.Begin => new CursorsBegin(segment, reader.Number(), reader.Number(int.MaxValue)),
            Kind.Piece =>
                new CursorsPiece(segment, reader.Number(), reader.List(int.MaxValue, (ref from) => ReadPosition(ref from, hasNewest))),
            Kind.End => new CursorsEnd(segment, reader.Number(), reader.Number(int.MaxValue)),
            Kind.QueueCreated => new QueueCreated(segment, QueueRecordCodec.ReadKey(ref reader), QueueRecordCodec.ReadStamp(ref reader)),
            Kind.GroupStarted => new QueueCreated(segment, QueueRecordCodec.ReadKey(ref reader), QueueRecordCodec.ReadStamp(ref reader))
            {
                Starts = reader.List(PartitionNumber.PartitionsMax, (ref from) => QueueRecordCodec.ReadPart(ref from, hasNewest)),
            } is { Starts.IsEmpty: false } started ? started : null,
            Kind.QueueFailed => new QueueFailed(
                segment,
                QueueRecordCodec.ReadKey(ref reader),
                QueueRecordCodec.ReadPartition(ref reader),
                reader.ReadSegmentNumber(),
                QueueRecordCodec.ReadFailures(ref reader)),
            Kind.QueueAcknowledged => new QueueAcknowledged(
                segment,
                QueueRecordCodec.ReadKey(ref reader),
                reader.List(PartitionNumber.PartitionsMax, (ref from) => QueueRecordCodec.ReadPart(ref from, hasNewest))),
            Kind.QueuePlaced => new QueuePlaced(
                segment,
                QueueRecordCodec.ReadKey(ref reader),
                QueueRecordCodec.ReadPartition(ref reader),
                QueueRecordCodec.ReadStamp(ref reader),
                new Offset(reader.Number()),
                ReadNewest(ref reader, hasNewest)),
            Kind.QueueDropped => new QueueDropped(segment, QueueRecordCodec.ReadKey(ref reader)),
            Kind.QueuesPiece => new QueuesPiece(
                segment, reader.Number(), reader.List(int.MaxValue, (ref from) => QueueRecordCodec.ReadItem(ref from, hasNewest))),
            _ => null,
        };
        return reader.IsAtEnd && segment.Value > 0 ? record : null;
    }

    internal static MetadataWriter Write(this MetadataWriter writer, CursorKey key) => writer.Write(key.Partition).Name(key.Name.Value);

    internal static CursorKey ReadKey(ref MetadataReader reader)
    {
        PartitionId partition = reader.ReadPartitionId();
        reader.Require(partition.Topic >= TopicId.First && partition.Number.Value < PartitionNumber.PartitionsMax);
        return new CursorKey(partition, ReadName(ref reader));
    }

    internal static CursorName ReadName(ref MetadataReader reader)
    {
        reader.Require(CursorName.TryParse(reader.Name(), out CursorName name));
        return name;
    }

    private static MetadataWriter Begin(this MetadataWriter writer, Kind kind, CursorRecord record) =>
        writer.Byte(Version).Byte((byte)kind).Number(record.Segment.Value);

    internal static SegmentNumber ReadNewest(ref MetadataReader reader, bool hasNewest) => hasNewest ? reader.ReadSegmentNumber() : default;

    private static MetadataWriter Write(this MetadataWriter writer, CursorPosition cursor) =>
        writer.Write(cursor.Key).Number(cursor.Position.Value).Number(cursor.Newest.Value);

    private static CursorPosition ReadPosition(ref MetadataReader reader, bool hasNewest) =>
        new(ReadKey(ref reader), new Offset(reader.Number()), ReadNewest(ref reader, hasNewest));
}
