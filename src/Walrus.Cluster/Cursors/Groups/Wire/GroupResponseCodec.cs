using System.Buffers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Encodes group coordinator responses (docs/internals/formats/cursors.md). Record keys and headers are omitted.</summary>
internal static class GroupResponseCodec
{
    private const byte Version = 1;

    public static ReadOnlyMemory<byte> Encode(GroupRpcResponse response)
    {
        ArrayBufferWriter<byte> into = new();
        MetadataWriter writer = new(into);
        writer.Byte(Version);
        writer.Byte((byte)response.Status);
        writer.Blob(ClusterFields.ReasonBytes(response.Reason));
        writer.List(response.Deliveries, WriteDelivery);
        writer.List(response.Late, static (to, late) => to.Number(late));
        writer.List(response.Places, WritePlace);
        writer.List(response.Names, static (to, name) => to.Name(name.Value));
        return into.WrittenMemory;
    }

    /// <summary>Decodes a response and copies its data. Returns null if it is malformed.</summary>
    public static GroupRpcResponse? Decode(ReadOnlySpan<byte> bytes)
    {
        MetadataReader reader = new(bytes);
        bool isKnown = reader.Byte() == Version;
        CursorStatus status = (CursorStatus)reader.Byte();
        if (!isKnown || status > CursorStatus.TopicGone || ClusterFields.ReasonOf(reader.Blob(int.MaxValue)) is not { } reason)
        {
            return null;
        }

        GroupRpcResponse response = new(status, reason.Length == 0 ? null : reason)
        {
            Deliveries = reader.List(Limits.GroupEntriesMax, ReadDelivery),
            Late = reader.List(Limits.GroupReceiptsMax, static (ref from) => from.Number(Limits.GroupReceiptsMax - 1)),
            Places = reader.List(Limits.TopicPartitionsMax, ReadPlace),
            Names = reader.List(int.MaxValue, CursorRecordCodec.ReadName),
        };
        return reader.IsAtEnd ? response : null;
    }

    private static MetadataWriter WriteDelivery(MetadataWriter writer, GroupDelivery delivery) =>
        GroupRequestCodec.WriteReceipt(writer, delivery.Receipt)
            .Number(delivery.Count)
            .Number(Math.Clamp(delivery.Entry.Timestamp.UnixMilliseconds, 0, Limits.MetadataNumberMax))
            .Blob(delivery.Entry.Value.Span);

    private static GroupDelivery ReadDelivery(ref MetadataReader reader)
    {
        DeliveryReceipt receipt = GroupRequestCodec.ReadReceipt(ref reader);
        return new GroupDelivery(
            receipt,
            reader.Number(int.MaxValue),
            new Entry(receipt.Offset, new EntryTimestamp(reader.Number()), reader.Blob(int.MaxValue).ToArray()));
    }

    private static MetadataWriter WritePlace(MetadataWriter writer, GroupPartitionProgress place) =>
        writer.Number(place.Partition.Value).Number(place.Position.Value).Number(place.DoneAbove).Number(place.InFlight);

    private static GroupPartitionProgress ReadPlace(ref MetadataReader reader) =>
        new(GroupRecordCodec.ReadPartition(ref reader), new Offset(reader.Number()), reader.Number(), reader.Number(int.MaxValue));
}
