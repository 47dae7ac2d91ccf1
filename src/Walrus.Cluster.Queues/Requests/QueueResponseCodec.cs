using System.Buffers;
using System.Text;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>Encodes group coordinator responses (docs/internals/formats/cursors.md).</summary>
internal static class QueueResponseCodec
{
    private const byte Version = 1;
    private const byte WholeVersion = 2;
    private const byte WaitingVersion = 3;
    private const byte ListVersion = 4;
    private const byte TombstoneFlag = 1;
    private const byte AppendTimeFlag = 2;

    /// <summary>Set only in response to a request that isolates suspects.</summary>
    private const byte SuspectFlag = 4;

    public static ReadOnlyMemory<byte> Encode(QueueRpcResponse response, bool isWhole = false)
    {
        ArrayBufferWriter<byte> into = new();
        MetadataWriter writer = new(into);
        if (!response.Finished.IsEmpty || !response.Retries.IsEmpty)
        {
            QueueRequestCodec.WriteRanges(writer.Byte(ListVersion), response.Finished).List(response.Retries, WriteRetrying);
            return into.WrittenMemory;
        }

        bool hasWaiting = isWhole && response.Places.Any(static place => place.Waiting is not null);
        writer.Byte(hasWaiting ? WaitingVersion : isWhole ? WholeVersion : Version);
        writer.Byte((byte)response.Status);
        writer.Blob(ClusterFields.ReasonBytes(response.Reason));
        writer.List(response.Deliveries, isWhole ? (to, delivery) => WriteWhole(to, delivery) : WriteDelivery);
        writer.List(response.Late, static (to, late) => to.Number(late));
        writer.List(response.Places, hasWaiting ? WriteWaiting : isWhole ? WriteRetries : WritePlace);
        writer.List(response.Names, static (to, name) => to.Name(name.Value));
        return into.WrittenMemory;
    }

    /// <summary>Decodes a response and copies its data. Returns null if it is malformed.</summary>
    public static QueueRpcResponse? Decode(ReadOnlySpan<byte> bytes)
    {
        MetadataReader reader = new(bytes);
        byte version = reader.Byte();
        if (version == ListVersion)
        {
            return ReadLists(ref reader);
        }

        (bool isKnown, bool isWhole) = (version is >= Version and <= WaitingVersion, version >= WholeVersion);
        CursorStatus status = (CursorStatus)reader.Byte();
        if (!isKnown || status > CursorStatus.TopicGone || ClusterFields.ReasonOf(reader.Blob(int.MaxValue)) is not { } reason)
        {
            return null;
        }

        QueueRpcResponse response = new(status, reason.Length == 0 ? null : reason)
        {
            Deliveries = reader.List<QueueDelivery>(QueueLimits.EntriesMax, isWhole ? ReadWhole : ReadDelivery),
            Late = reader.List(QueueLimits.ReceiptsMax, static (ref from) => from.Number(QueueLimits.ReceiptsMax - 1)),
            Places = reader.List<GroupPartitionProgress>(
                PartitionNumber.PartitionsMax, version == WaitingVersion ? ReadWaiting : isWhole ? ReadRetries : ReadPlace),
            Names = reader.List(int.MaxValue, CursorRecordCodec.ReadName),
        };
        reader.Require(version != WaitingVersion || response.Places.Any(static place => place.Waiting is not null));
        return reader.IsAtEnd ? response : null;
    }

    private static QueueRpcResponse? ReadLists(ref MetadataReader reader)
    {
        QueueRpcResponse response = QueueRpcResponse.Done with
        {
            Finished = QueueRequestCodec.ReadRanges(ref reader),
            Retries = reader.List(RetryingRecord.ListedMax, ReadRetrying),
        };
        return reader.IsAtEnd && !(response.Finished.IsEmpty && response.Retries.IsEmpty) ? response : null;
    }

    private static MetadataWriter WriteRetrying(MetadataWriter writer, RetryingRecord record) => writer
        .Number(record.Partition.Value).Number(record.Offset.Value).Number(record.Count)
        .Number((long)record.DueIn.TotalMilliseconds).Number(record.Waiting).Reason(record.Reason);

    private static RetryingRecord ReadRetrying(ref MetadataReader reader) => new(
        QueueRecordCodec.ReadPartition(ref reader),
        new Offset(reader.Number()),
        Count: reader.Number(int.MaxValue),
        DueIn: TimeSpan.FromMilliseconds(reader.Number(int.MaxValue)),
        Waiting: reader.Number(int.MaxValue),
        QueueRecordCodec.ReadReason(ref reader));

    private static MetadataWriter WriteDelivery(MetadataWriter writer, QueueDelivery delivery) =>
        QueueRequestCodec.WriteReceipt(writer, delivery.Receipt)
            .Number(delivery.Count)
            .Number(Math.Clamp(delivery.Entry.Timestamp.UnixMilliseconds, 0, Offset.NumberMax))
            .Blob(delivery.Entry.Value.Span);

    private static QueueDelivery ReadDelivery(ref MetadataReader reader)
    {
        DeliveryReceipt receipt = QueueRequestCodec.ReadReceipt(ref reader);
        return new QueueDelivery(
            receipt,
            reader.Number(int.MaxValue),
            new Entry(receipt.Offset, new EntryTimestamp(reader.Number()), reader.Blob(int.MaxValue).ToArray()));
    }

    private static MetadataWriter WritePlace(MetadataWriter writer, GroupPartitionProgress place) =>
        writer.Number(place.Partition.Value).Number(place.Position.Value).Number(place.DoneAbove).Number(place.InFlight);

    private static GroupPartitionProgress ReadPlace(ref MetadataReader reader) =>
        new(QueueRecordCodec.ReadPartition(ref reader), new Offset(reader.Number()), reader.Number(), reader.Number(int.MaxValue));

    private static MetadataWriter WriteRetries(MetadataWriter writer, GroupPartitionProgress place) =>
        WritePlace(writer, place).Number(place.Retrying).Number(place.Archiving);

    private static GroupPartitionProgress ReadRetries(ref MetadataReader reader) =>
        ReadPlace(ref reader) with { Retrying = reader.Number(int.MaxValue), Archiving = reader.Number(int.MaxValue) };

    private static MetadataWriter WriteWaiting(MetadataWriter writer, GroupPartitionProgress place)
    {
        WriteRetries(writer, place).Flag(place.Waiting is not null);
        return place.Waiting is not { } waiting ? writer : writer.Number(waiting.Count).Flag(waiting.IsAtLimit)
            .List(waiting.Keys, static (to, key) => to.Number(key.Offset.Value).Number(key.DeliveryCount).Number(key.Waiting));
    }

    private static GroupPartitionProgress ReadWaiting(ref MetadataReader reader) => ReadRetries(ref reader) with
    {
        Waiting = reader.Flag() ? new(reader.Number(int.MaxValue), reader.Flag(), reader.List(WaitingRecords.KeysMax, ReadKey)) : null,
    };

    private static BlockedKey ReadKey(ref MetadataReader reader) =>
        new(new Offset(reader.Number()), reader.Number(int.MaxValue), reader.Number(int.MaxValue));

    private static MetadataWriter WriteWhole(MetadataWriter writer, QueueDelivery delivery)
    {
        // A producer can choose any 64-bit timestamp, which one number cannot hold.
        (Entry entry, long time) = (delivery.Entry, delivery.Entry.Timestamp.UnixMilliseconds);
        QueueRequestCodec.WriteReceipt(writer, delivery.Receipt).Number(delivery.Count).Number(time >>> 32).Number(time & uint.MaxValue);
        int flags = (entry.IsTombstone ? TombstoneFlag : 0) | (entry.IsLogAppendTime ? AppendTimeFlag : 0);
        flags |= delivery.IsSuspect ? SuspectFlag : 0;
        return WriteOptional(writer.Blob(entry.Value.Span).Byte((byte)flags), entry.Key)
            .List(entry.Headers, static (to, header) => WriteOptional(to.Blob(Encoding.UTF8.GetBytes(header.Name)), header.Value));
    }

    private static QueueDelivery ReadWhole(ref MetadataReader reader)
    {
        (DeliveryReceipt receipt, int count) = (QueueRequestCodec.ReadReceipt(ref reader), reader.Number(int.MaxValue));
        EntryTimestamp time = new((reader.Number() << 32) | reader.Number());
        (byte[] value, byte flags) = (reader.Blob(int.MaxValue).ToArray(), reader.Byte(TombstoneFlag | AppendTimeFlag | SuspectFlag));
        Entry entry = new(receipt.Offset, time, value)
        {
            IsTombstone = (flags & TombstoneFlag) != 0,
            IsLogAppendTime = (flags & AppendTimeFlag) != 0,
            Key = ReadOptional(ref reader),
            Headers = reader.List(BatchLimits.EntryHeadersMax, static (ref from) =>
                new EntryHeader(Encoding.UTF8.GetString(from.Blob(int.MaxValue)), ReadOptional(ref from))),
        };
        return new QueueDelivery(receipt, count, entry) { IsSuspect = (flags & SuspectFlag) != 0 };
    }

    private static MetadataWriter WriteOptional(MetadataWriter writer, ReadOnlyMemory<byte>? bytes) =>
        bytes is { } some ? writer.Flag(true).Blob(some.Span) : writer.Flag(false);

    private static ReadOnlyMemory<byte>? ReadOptional(ref MetadataReader reader) =>
        reader.Flag() ? reader.Blob(int.MaxValue).ToArray() : default(ReadOnlyMemory<byte>?);
}
