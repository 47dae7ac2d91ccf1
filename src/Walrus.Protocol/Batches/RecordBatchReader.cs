using System.Buffers.Binary;
using System.Text;

namespace Walrus.Protocol;

/// <summary>Parses the record batches of a READ response. Never throws on malformed input.</summary>
internal static class RecordBatchReader
{
    private const short CompressionBits = 0b111;

    /// <summary>
    /// Returns the records of concatenated batches as slices of <paramref name="batches"/>. Returns null if a batch is truncated,
    /// compressed or corrupt. Skips control batches.
    /// </summary>
    public static IReadOnlyList<BatchRecord>? TryRead(ReadOnlyMemory<byte> batches) => TryRead(batches, out _);

    /// <summary>
    /// Parses batches like the other overload, and also returns the next offset to read. <paramref name="next"/> is the offset after the
    /// last record, including the records of control batches.
    /// </summary>
    public static IReadOnlyList<BatchRecord>? TryRead(ReadOnlyMemory<byte> batches, out Offset next)
    {
        List<BatchRecord> records = [];
        next = Offset.Zero;
        while (!batches.IsEmpty)
        {
            if (!TryMeasure(batches.Span, out int bytes) || !TryReadBatch(batches[..bytes], records, ref next))
            {
                return null;
            }

            batches = batches[bytes..];
        }

        return records;
    }

    private static bool TryMeasure(ReadOnlySpan<byte> batch, out int bytes)
    {
        bytes = 0;
        if (batch.Length < RecordBatchWriter.HeaderBytes || batch[16] != RecordBatchWriter.Version)
        {
            return false;
        }

        int counted = BinaryPrimitives.ReadInt32BigEndian(batch[8..]);
        if (counted < RecordBatchWriter.HeaderBytes - RecordBatchWriter.UncountedBytes
            || counted > batch.Length - RecordBatchWriter.UncountedBytes)
        {
            return false;
        }

        bytes = counted + RecordBatchWriter.UncountedBytes;
        return Crc32C.Compute(batch[RecordBatchWriter.ChecksumFrom..bytes])
            == BinaryPrimitives.ReadUInt32BigEndian(batch[RecordBatchWriter.ChecksumAt..]);
    }

    private static bool TryReadBatch(ReadOnlyMemory<byte> batch, List<BatchRecord> records, ref Offset next)
    {
        ReadOnlySpan<byte> head = batch.Span;
        long offset = BinaryPrimitives.ReadInt64BigEndian(head);
        short attributes = BinaryPrimitives.ReadInt16BigEndian(head[21..]);
        long time = BinaryPrimitives.ReadInt64BigEndian(head[RecordBatchWriter.BaseTimeAt..]);
        long? appended = (attributes & RecordBatchWriter.AppendTimeBit) != 0 ? BinaryPrimitives.ReadInt64BigEndian(head[35..]) : null;
        int count = BinaryPrimitives.ReadInt32BigEndian(head[57..]);
        if (offset < 0 || (attributes & CompressionBits) != 0 || count < 0)
        {
            return false;
        }

        Fields rest = new(batch[RecordBatchWriter.HeaderBytes..]);
        for (int index = 0; index < count; index++)
        {
            if (!rest.TryNumber(out long bytes)
                || !rest.TryTake(bytes, out ReadOnlyMemory<byte> body)
                || !TryReadRecord(body, offset, time, appended, out BatchRecord record))
            {
                return false;
            }

            next = new Offset(unchecked(record.Offset.Value + 1));
            if ((attributes & RecordBatchWriter.ControlBit) == 0)
            {
                records.Add(record);
            }
        }

        return rest.IsEmpty;
    }

    private static bool TryReadRecord(ReadOnlyMemory<byte> body, long offset, long time, long? appended, out BatchRecord record)
    {
        Fields rest = new(body);
        record = default;
        if (!rest.TryTake(1, out _) || !rest.TryNumber(out long timeDelta) || !rest.TryNumber(out long offsetDelta) || offsetDelta < 0
            || offset > long.MaxValue - offsetDelta
            || !rest.TryField(out ReadOnlyMemory<byte>? key) || !rest.TryField(out ReadOnlyMemory<byte>? value)
            || !rest.TryNumber(out long count) || count < 0 || count > BatchLimits.EntryHeadersMax)
        {
            return false;
        }

        KeyValuePair<string, ReadOnlyMemory<byte>?>[] headers = count == 0 ? [] : new KeyValuePair<string, ReadOnlyMemory<byte>?>[count];
        for (int index = 0; index < headers.Length; index++)
        {
            if (!rest.TryField(out ReadOnlyMemory<byte>? name)
                || name is not { } bytes
                || !rest.TryField(out ReadOnlyMemory<byte>? content))
            {
                return false;
            }

            headers[index] = new(Encoding.UTF8.GetString(bytes.Span), content);
        }

        record = new BatchRecord(value)
        {
            Offset = new Offset(offset + offsetDelta),
            Timestamp = new EntryTimestamp(appended ?? unchecked(time + timeDelta)),
            Key = key,
            Headers = headers,
        };
        return rest.IsEmpty;
    }

    /// <summary>Reads record fields sequentially from a buffer.</summary>
    private struct Fields(ReadOnlyMemory<byte> bytes)
    {
        private ReadOnlyMemory<byte> _rest = bytes;

        public readonly bool IsEmpty => _rest.IsEmpty;

        public bool TryNumber(out long number)
        {
            bool isRead = VarInt.TryRead(_rest.Span, out number, out int bytes);
            _rest = _rest[bytes..];
            return isRead;
        }

        public bool TryTake(long bytes, out ReadOnlyMemory<byte> taken)
        {
            bool isThere = bytes >= 0 && bytes <= _rest.Length;
            taken = isThere ? _rest[..(int)bytes] : default;
            _rest = isThere ? _rest[(int)bytes..] : _rest;
            return isThere;
        }

        public bool TryField(out ReadOnlyMemory<byte>? field)
        {
            field = null;
            if (!TryNumber(out long length) || length < -1)
            {
                return false;
            }

            if (length == -1)
            {
                return true;
            }

            bool isThere = TryTake(length, out ReadOnlyMemory<byte> taken);
            field = taken;
            return isThere;
        }
    }
}
