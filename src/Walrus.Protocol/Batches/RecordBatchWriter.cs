using System.Buffers.Binary;
using System.Text;

namespace Walrus.Protocol;

/// <summary>Writes a Kafka record batch for APPEND (docs/internals/formats/record-batch.md).</summary>
internal static class RecordBatchWriter
{
    /// <summary>The size of the record batch header, in bytes.</summary>
    internal const int HeaderBytes = 61;

    /// <summary>The bytes that the batch's length field excludes: the base offset and the length field itself.</summary>
    internal const int UncountedBytes = sizeof(long) + sizeof(int);

    /// <summary>The byte position of the CRC in the batch header.</summary>
    internal const int ChecksumAt = 17;

    /// <summary>The position of the first byte that the checksum covers.</summary>
    internal const int ChecksumFrom = 21;

    internal const int BaseTimeAt = 27;
    internal const int ProducerAt = 43;
    internal const short AppendTimeBit = 0b1000;
    internal const short TransactionalBit = 0b1_0000;
    internal const short ControlBit = 0b10_0000;
    internal const byte Version = 2;
    private const int NoProducer = -1;
    private const int Null = -1;

    /// <summary>A commit marker's key, an empty value and no headers.</summary>
    internal static ReadOnlySpan<byte> PlaceholderFields => [8, 0, 0, 0, 1, 0, 0];

    // Strict: a lone surrogate in a header's name is rejected instead of being stored as another character.
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>The maximum encoded size of the record.</summary>
    /// <exception cref="ArgumentException">A header's name has a lone surrogate, which UTF-8 cannot encode.</exception>
    public static long RecordBytesMax(in BatchRecord record) => VarInt.BytesMax + BodyBytes(record, long.MaxValue, int.MaxValue);

    /// <summary>The size of the batch header.</summary>
    public static int OverheadBytes => HeaderBytes;

    /// <summary>Encodes the records as one batch, in order.</summary>
    /// <param name="records">1 to 1,000,000 records.</param>
    /// <param name="producer">
    /// The idempotent producer and the first record's sequence number. If null, the broker does not deduplicate retries.
    /// </param>
    /// <exception cref="ArgumentException">There are no records or too many, or a header's name has a lone surrogate.</exception>
    public static byte[] Write(IReadOnlyList<BatchRecord> records, ProducerStamp? producer = null) =>
        Write(records, producer, keepsOffsets: false, attributes: 0);

    /// <summary>Encodes a batch. With <paramref name="keepsOffsets"/>, the distances between the records' offsets are preserved.</summary>
    internal static byte[] Write(IReadOnlyList<BatchRecord> records, ProducerStamp? producer, bool keepsOffsets, short attributes)
    {
        ArgumentNullException.ThrowIfNull(records);
        ArgumentOutOfRangeException.ThrowIfLessThan(records.Count, 1, nameof(records));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(records.Count, BatchLimits.EntriesMax, nameof(records));
        byte[] batch = new byte[Measure(records, keepsOffsets)];
        _ = WriteInto(batch, records, producer, keepsOffsets, attributes);
        return batch;
    }

    /// <summary>Returns the size of a batch of at least one record.</summary>
    internal static int Measure(IReadOnlyList<BatchRecord> records, bool keepsOffsets)
    {
        long first = records[0].Timestamp.UnixMilliseconds;
        long bytes = HeaderBytes;
        for (int index = 0; index < records.Count; index++)
        {
            BatchRecord record = records[index];
            long body = BodyBytes(record, unchecked(record.Timestamp.UnixMilliseconds - first), Delta(records, index, keepsOffsets));
            bytes += VarInt.Length(body) + body;
        }

        return checked((int)bytes);
    }

    /// <summary>Encodes a batch except for its base offset and leader epoch, and returns its size.</summary>
    internal static int WriteInto(
        Span<byte> batch, IReadOnlyList<BatchRecord> records, ProducerStamp? producer, bool keepsOffsets, short attributes)
    {
        long first = records[0].Timestamp.UnixMilliseconds;
        (long last, int at) = (first, HeaderBytes);
        for (int index = 0; index < records.Count; index++)
        {
            BatchRecord record = records[index];
            long time = record.Timestamp.UnixMilliseconds;
            last = Math.Max(last, time);
            at += WriteRecord(batch[at..], record, unchecked(time - first), Delta(records, index, keepsOffsets));
        }

        BinaryPrimitives.WriteInt16BigEndian(batch[ChecksumFrom..], attributes);
        WriteHeader(batch[..at], records.Count, Delta(records, records.Count - 1, keepsOffsets), first, last, producer);
        return at;
    }

    /// <summary>Fills in the header and the CRC of a batch whose attributes and records are already written.</summary>
    internal static void WriteHeader(Span<byte> batch, int count, int lastOffsetDelta, long first, long last, ProducerStamp? producer)
    {
        batch[16] = Version;
        BinaryPrimitives.WriteInt32BigEndian(batch[23..], lastOffsetDelta);
        BinaryPrimitives.WriteInt64BigEndian(batch[BaseTimeAt..], first);
        BinaryPrimitives.WriteInt64BigEndian(batch[35..], last);
        BinaryPrimitives.WriteInt64BigEndian(batch[ProducerAt..], producer?.Id.Value ?? NoProducer);
        BinaryPrimitives.WriteInt16BigEndian(batch[51..], producer?.Epoch.Value ?? NoProducer);
        BinaryPrimitives.WriteInt32BigEndian(batch[53..], producer?.First.Value ?? NoProducer);
        BinaryPrimitives.WriteInt32BigEndian(batch[57..], count);
        Seal(batch);
    }

    /// <summary>Sets the length and the CRC of an otherwise complete batch.</summary>
    internal static void Seal(Span<byte> batch)
    {
        BinaryPrimitives.WriteInt32BigEndian(batch[8..], batch.Length - UncountedBytes);
        BinaryPrimitives.WriteUInt32BigEndian(batch[ChecksumAt..], Crc32C.Compute(batch[ChecksumFrom..]));
    }

    /// <summary>Creates a control batch that only occupies an offset (docs/internals/formats/record-batch.md).</summary>
    internal static byte[] Placeholder(long offset)
    {
        // The record's length, its attributes and two deltas precede its fields.
        byte[] batch = [.. new byte[HeaderBytes], (byte)((3 + PlaceholderFields.Length) << 1), 0, 0, 0, .. PlaceholderFields];
        BinaryPrimitives.WriteInt64BigEndian(batch, offset);
        BinaryPrimitives.WriteInt16BigEndian(batch.AsSpan(ChecksumFrom), ControlBit);
        WriteHeader(batch, count: 1, lastOffsetDelta: 0, first: 0, last: 0, producer: null);
        return batch;
    }

    private static int Delta(IReadOnlyList<BatchRecord> records, int index, bool keepsOffsets) =>
        keepsOffsets ? checked((int)(records[index].Offset - records[0].Offset)) : index;

    private static int WriteRecord(Span<byte> into, in BatchRecord record, long timeDelta, int offsetDelta)
    {
        int at = VarInt.Write(into, BodyBytes(record, timeDelta, offsetDelta));
        into[at++] = 0; // The record's attributes byte, which Kafka does not use.
        at += VarInt.Write(into[at..], timeDelta);
        at += VarInt.Write(into[at..], offsetDelta);
        at += WriteField(into[at..], record.Key);
        at += WriteField(into[at..], record.Value);
        int headers = record.Headers?.Count ?? 0;
        at += VarInt.Write(into[at..], headers);
        for (int index = 0; index < headers; index++)
        {
            (string name, ReadOnlyMemory<byte>? value) = record.Headers![index];
            at += VarInt.Write(into[at..], StrictUtf8.GetByteCount(name));
            at += StrictUtf8.GetBytes(name, into[at..]);
            at += WriteField(into[at..], value);
        }

        return at;
    }

    private static int WriteField(Span<byte> into, ReadOnlyMemory<byte>? field)
    {
        int at = VarInt.Write(into, field?.Length ?? Null);
        field.GetValueOrDefault().Span.CopyTo(into[at..]);
        return at + (field?.Length ?? 0);
    }

    private static long BodyBytes(in BatchRecord record, long timeDelta, int offsetDelta)
    {
        int headers = record.Headers?.Count ?? 0;
        long bytes = 1L + VarInt.Length(timeDelta) + VarInt.Length(offsetDelta) + FieldBytes(record.Key?.Length)
            + FieldBytes(record.Value?.Length) + VarInt.Length(headers);
        for (int index = 0; index < headers; index++)
        {
            (string name, ReadOnlyMemory<byte>? value) = record.Headers![index];
            bytes += FieldBytes(StrictUtf8.GetByteCount(name)) + FieldBytes(value?.Length);
        }

        return bytes;
    }

    private static long FieldBytes(int? length) => VarInt.Length(length ?? Null) + (long)(length ?? 0);
}
