using System.Buffers.Binary;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// Encodes Kafka control batches: transaction markers, and placeholders that only occupy an offset
/// (docs/internals/formats/record-batch.md).
/// </summary>
internal static class ControlBatches
{
    private const int KeyBytes = 2 * sizeof(short);

    /// <summary>
    /// The byte position of Walrus's transaction number in a marker's value. It follows Kafka's two fields, the version and the coordinator
    /// epoch.
    /// </summary>
    private const int NumberAt = sizeof(short) + sizeof(int);

    private const int ValueBytes = NumberAt + sizeof(long);

    /// <summary>A producer ID that is valid in Kafka, and that Walrus never assigns.</summary>
    private const long UnusedProducer = 0;

    /// <summary>The record's length, attributes, two deltas, key length, value length and header count take one byte each.</summary>
    private const int OverheadBytes = 7;

    /// <summary>The version and the coordinator epoch.</summary>
    private static ReadOnlySpan<byte> KafkaValue => [0, 0, 0, 0, 0, 0];

    /// <summary>Creates the control batch for a transaction's commit or abort marker, ready to append.</summary>
    public static ReadyBatch Marker(in TransactionMarker marker, EntryTimestamp time)
    {
        Span<byte> value = stackalloc byte[ValueBytes];
        value.Clear();
        BinaryPrimitives.WriteInt64BigEndian(value[NumberAt..], marker.Number);
        BatchHeader header = HeaderOf(Offset.Zero, time) with
        {
            Attributes = BatchHeader.ControlBit | BatchHeader.TransactionalBit,
            ProducerId = marker.Producer.Value,
            ProducerEpoch = marker.Epoch.Value,
        };
        _ = ReadyBatch.TryTrust(Encode(header, marker.IsCommit, value), out ReadyBatch batch);
        return batch;
    }

    /// <summary>
    /// Creates a placeholder: a control batch that only occupies an offset. Some Kafka clients cannot decode it, so
    /// <see cref="ServedBatches"/> converts it to a commit marker.
    /// </summary>
    public static byte[] Placeholder(Offset offset, EntryTimestamp time) => Encode(HeaderOf(offset, time), isCommit: true, []);

    /// <summary>Decodes a batch of <see cref="BatchKind.Marker"/>. Returns null if it is malformed.</summary>
    internal static TransactionMarker? ReadMarker(ReadOnlySpan<byte> batch, in BatchHeader header)
    {
        BatchReader reader = new(batch);
        return reader.MoveNext() && reader.Current.Key is [0, 0, 0, 0 or 1] key && reader.Current.Value is { Length: ValueBytes } value
            ? new TransactionMarker(
                new ProducerId(header.ProducerId),
                new ProducerEpoch(header.ProducerEpoch),
                BinaryPrimitives.ReadInt64BigEndian(value[NumberAt..]),
                IsCommit: key[^1] == 1)
            : null;
    }

    /// <summary>
    /// Returns a stored control batch as Kafka would have written it. A marker loses its transaction number. A placeholder becomes the
    /// commit marker of an empty transaction, because an empty batch stalls kafkajs and rewinds kafka-go.
    /// </summary>
    internal static byte[] ToKafkaMarker(ReadOnlySpan<byte> batch, in BatchHeader header)
    {
        return header.Kind == BatchKind.Marker
            ? Encode(header, ReadMarker(batch, header) is { IsCommit: true }, KafkaValue)
            : EmptyCommit(header.BaseOffset, header.MaxTimestamp);
    }

    /// <summary>Creates Kafka's commit marker of a transaction without records.</summary>
    internal static byte[] EmptyCommit(Offset offset, EntryTimestamp time)
    {
        BatchHeader marker = HeaderOf(offset, time) with
        {
            Attributes = BatchHeader.ControlBit | BatchHeader.TransactionalBit,
            ProducerId = UnusedProducer,
            ProducerEpoch = 0,
        };
        return Encode(marker, isCommit: true, KafkaValue);
    }

    /// <summary>True if the batch has exactly the record that <see cref="Placeholder"/> writes.</summary>
    internal static bool IsPlaceholder(ReadOnlySpan<byte> batch, in BatchHeader header) =>
        header is { Attributes: BatchHeader.ControlBit, Count: 1 }
        && batch[BatchHeader.Bytes..].SequenceEqual(Placeholder(Offset.Zero, default).AsSpan(BatchHeader.Bytes));

    private static BatchHeader HeaderOf(Offset offset, EntryTimestamp time) => new()
    {
        BaseOffset = offset,
        Attributes = BatchHeader.ControlBit,
        BaseTimestamp = time,
        MaxTimestamp = time,
        ProducerId = BatchHeader.NoProducer,
        ProducerEpoch = BatchHeader.NoProducer,
        BaseSequence = BatchHeader.NoProducer,
        Count = 1,
    };

    private static byte[] Encode(in BatchHeader header, bool isCommit, ReadOnlySpan<byte> value)
    {
        byte[] batch =
        [
            .. new byte[BatchHeader.Bytes],
            Length(OverheadBytes - 1 + KeyBytes + value.Length), 0, 0, 0,
            Length(KeyBytes), 0, 0, 0, isCommit ? (byte)1 : (byte)0,
            Length(value.Length), .. value,
            0,
        ];
        header.Seal(batch);
        return batch;

        static byte Length(int bytes) => (byte)(bytes << 1); // Encodes a length below 64 as a one-byte zigzag varint.
    }
}
