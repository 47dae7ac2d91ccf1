using System.Buffers;

namespace Walrus.Cluster;

/// <summary>The bytes of <see cref="CursorRecord"/>s, docs/formats/cursors.md. Each record has one form only.</summary>
internal static class CursorRecordCodec
{
    private const byte Version = 2;
    private const byte VersionWithoutNewest = 1; // Does not record which segment was the newest when a position was reached.

    private enum Kind : byte
    {
        Moved = 1,
        Placed = 2,
        Dropped = 3,
        GroupCreated = 4,
        GroupAcknowledged = 5,
        GroupPlaced = 6,
        GroupDropped = 7,
        Begin = 16,
        Piece = 17,
        End = 18,
        GroupsPiece = 19,
    }

    /// <summary>Writes a record.</summary>
    public static void Write(IBufferWriter<byte> into, CursorRecord record)
    {
        MetadataWriter writer = new(into);
        writer.Byte(Version);
        switch (record)
        {
            case CursorMoved moved:
                WriteHead(writer, Kind.Moved, record.Segment);
                WritePosition(writer, moved.To);
                break;
            case CursorPlaced placed:
                WriteHead(writer, Kind.Placed, record.Segment);
                WritePosition(writer, placed.To);
                break;
            case CursorDropped dropped:
                WriteHead(writer, Kind.Dropped, record.Segment);
                WriteKey(writer, dropped.Key);
                break;
            case CursorsBegin begin:
                WriteHead(writer, Kind.Begin, record.Segment);
                writer.Number(begin.Snapshot);
                writer.Number(begin.Cursors);
                break;
            case CursorsPiece piece:
                WriteHead(writer, Kind.Piece, record.Segment);
                writer.Number(piece.Snapshot);
                writer.List(piece.Cursors, WritePosition);
                break;
            case CursorsEnd end:
                WriteHead(writer, Kind.End, record.Segment);
                writer.Number(end.Snapshot);
                writer.Number(end.Cursors);
                break;
            case GroupCreated created:
                WriteHead(writer, Kind.GroupCreated, record.Segment);
                GroupRecordCodec.WriteKey(writer, created.Key);
                GroupRecordCodec.WriteStamp(writer, created.Stamp);
                break;
            case GroupAcknowledged acknowledged:
                WriteHead(writer, Kind.GroupAcknowledged, record.Segment);
                GroupRecordCodec.WriteKey(writer, acknowledged.Key);
                writer.List(acknowledged.Parts, GroupRecordCodec.WritePart);
                break;
            case GroupPlaced placed:
                WriteHead(writer, Kind.GroupPlaced, record.Segment);
                GroupRecordCodec.WriteKey(writer, placed.Key);
                writer.Number(placed.Partition.Value);
                GroupRecordCodec.WriteStamp(writer, placed.Stamp);
                writer.Number(placed.Position.Value);
                writer.Number(placed.Newest.Value);
                break;
            case GroupDropped dropped:
                WriteHead(writer, Kind.GroupDropped, record.Segment);
                GroupRecordCodec.WriteKey(writer, dropped.Key);
                break;
            case GroupsPiece piece:
                WriteHead(writer, Kind.GroupsPiece, record.Segment);
                writer.Number(piece.Snapshot);
                writer.List(piece.Items, GroupRecordCodec.WriteItem);
                break;
        }
    }

    /// <summary>The bytes of a record.</summary>
    public static byte[] Encode(CursorRecord record)
    {
        ArrayBufferWriter<byte> into = new();
        Write(into, record);
        return into.WrittenSpan.ToArray();
    }

    /// <summary>The record, or null when these are not the bytes of one that this version knows.</summary>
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
            Kind.Piece => new CursorsPiece(segment, reader.Number(), reader.List(int.MaxValue, (ref from) => ReadPosition(ref from, hasNewest))),
            Kind.End => new CursorsEnd(segment, reader.Number(), reader.Number(int.MaxValue)),
            Kind.GroupCreated => new GroupCreated(segment, GroupRecordCodec.ReadKey(ref reader), GroupRecordCodec.ReadStamp(ref reader)),
            Kind.GroupAcknowledged => new GroupAcknowledged(
                segment, GroupRecordCodec.ReadKey(ref reader), reader.List(Limits.TopicPartitionsMax, (ref from) => GroupRecordCodec.ReadPart(ref from, hasNewest))),
            Kind.GroupPlaced => new GroupPlaced(
                segment,
                GroupRecordCodec.ReadKey(ref reader),
                GroupRecordCodec.ReadPartition(ref reader),
                GroupRecordCodec.ReadStamp(ref reader),
                new Offset(reader.Number()),
                ReadNewest(ref reader, hasNewest)),
            Kind.GroupDropped => new GroupDropped(segment, GroupRecordCodec.ReadKey(ref reader)),
            Kind.GroupsPiece => new GroupsPiece(segment, reader.Number(), reader.List(int.MaxValue, (ref from) => GroupRecordCodec.ReadItem(ref from, hasNewest))),
            _ => null,
        };
        return reader.IsAtEnd && segment.Value > 0 ? record : null;
    }

    internal static void WriteKey(MetadataWriter writer, CursorKey key)
    {
        writer.Write(key.Partition);
        writer.Name(key.Name.Value);
    }

    internal static CursorKey ReadKey(ref MetadataReader reader)
    {
        PartitionId partition = reader.ReadPartitionId();
        if (partition.Topic < TopicId.First || partition.Number.Value >= Limits.TopicPartitionsMax)
        {
            reader.Break();
        }

        return new CursorKey(partition, ReadName(ref reader));
    }

    internal static CursorName ReadName(ref MetadataReader reader)
    {
        if (!CursorName.TryParse(reader.Name(), out CursorName name))
        {
            reader.Break();
        }

        return name;
    }

    private static void WriteHead(MetadataWriter writer, Kind kind, SegmentNumber segment)
    {
        writer.Byte((byte)kind);
        writer.Number(segment.Value);
    }

    internal static SegmentNumber ReadNewest(ref MetadataReader reader, bool hasNewest) => hasNewest ? reader.ReadSegmentNumber() : default;

    private static void WritePosition(MetadataWriter writer, CursorPosition cursor)
    {
        WriteKey(writer, cursor.Key);
        writer.Number(cursor.Position.Value);
        writer.Number(cursor.Newest.Value);
    }

    private static CursorPosition ReadPosition(ref MetadataReader reader, bool hasNewest) =>
        new(ReadKey(ref reader), new Offset(reader.Number()), ReadNewest(ref reader, hasNewest));
}
