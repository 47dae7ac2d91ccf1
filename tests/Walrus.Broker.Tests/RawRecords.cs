using System.Buffers.Binary;
using System.IO.Compression;

namespace Walrus.Broker.Tests;

/// <summary>A record as Kafka's format has it. <paramref name="Fields"/> is the encoded key, value and headers, in base64.</summary>
internal sealed record RawRecord(long Offset, long Timestamp, bool IsAppendTime, byte Attributes, string Fields);

/// <summary>A record batch codec that shares nothing with the product's, so that it can write what no client library does.</summary>
internal static class RawRecords
{
    private const int HeaderBytes = 61;
    private const byte Gzip = 1;
    private const byte AppendTime = 8;

    public static string Fields(byte[]? key, byte[]? value, params (byte[] Name, byte[]? Value)[] headers)
    {
        static byte[] Field(byte[]? bytes) => [.. Number(bytes?.Length ?? -1), .. bytes ?? []];
        IEnumerable<byte> all = headers.SelectMany(header => Field(header.Name).Concat(Field(header.Value)));
        return Convert.ToBase64String([.. Field(key), .. Field(value), .. Number(headers.Length), .. all]);
    }

    public static byte[] Encode(IReadOnlyList<RawRecord> records, bool compresses = false, byte attributes = 0)
    {
        RawRecord first = records[0];
        using MemoryStream output = new();
        output.Write(new byte[HeaderBytes]);
        using (Stream body = compresses ? new GZipStream(output, CompressionLevel.Optimal) : output)
        {
            foreach (RawRecord record in records)
            {
                byte[] deltas = [record.Attributes, .. Number(record.Timestamp - first.Timestamp), .. Number(record.Offset - first.Offset)];
                byte[] fields = Convert.FromBase64String(record.Fields);
                body.Write([.. Number(deltas.Length + fields.Length), .. deltas, .. fields]);
            }
        }

        byte[] batch = output.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(8), batch.Length - 12);
        batch[16] = 2;
        batch[22] = (byte)(attributes | (compresses ? Gzip : 0) | (first.IsAppendTime ? AppendTime : 0));
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(23), (int)(records[^1].Offset - first.Offset));
        BinaryPrimitives.WriteInt64BigEndian(batch.AsSpan(27), first.Timestamp);
        BinaryPrimitives.WriteInt64BigEndian(batch.AsSpan(35), records.Max(static record => record.Timestamp));
        batch.AsSpan(43..57).Fill(0xFF); // No producer id, epoch or sequence.
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(57), records.Count);
        BinaryPrimitives.WriteUInt32BigEndian(batch.AsSpan(17), Crc32C.Compute(batch.AsSpan(21)));
        return batch;
    }

    /// <summary>Decodes uncompressed batches.</summary>
    public static List<RawRecord> Decode(ReadOnlySpan<byte> bytes)
    {
        List<RawRecord> records = [];
        while (!bytes.IsEmpty)
        {
            ReadOnlySpan<byte> header = bytes[..HeaderBytes];
            bytes = bytes[HeaderBytes..];
            bool isAppendTime = (header[22] & AppendTime) != 0;
            for (int left = BinaryPrimitives.ReadInt32BigEndian(header[57..]); left > 0; left--)
            {
                int length = (int)ReadNumber(ref bytes);
                ReadOnlySpan<byte> body = bytes[1..length];
                long created = BinaryPrimitives.ReadInt64BigEndian(header[27..]) + ReadNumber(ref body);
                long offset = BinaryPrimitives.ReadInt64BigEndian(header) + ReadNumber(ref body);
                long timestamp = isAppendTime ? BinaryPrimitives.ReadInt64BigEndian(header[35..]) : created;
                records.Add(new RawRecord(offset, timestamp, isAppendTime, bytes[0], Convert.ToBase64String(body)));
                bytes = bytes[length..];
            }
        }

        return records;
    }

    private static IEnumerable<byte> Number(long number)
    {
        ulong rest = (ulong)((number << 1) ^ (number >> 63));
        for (; rest > 0x7F; rest >>= 7)
        {
            yield return (byte)(rest | 0x80);
        }

        yield return (byte)rest;
    }

    private static long ReadNumber(ref ReadOnlySpan<byte> bytes)
    {
        int length = bytes.IndexOfAnyInRange((byte)0, (byte)0x7F) + 1;
        ulong bits = 0;
        for (int index = 0; index < length; index++)
        {
            bits |= (ulong)(bytes[index] & 0x7F) << (7 * index);
        }

        bytes = bytes[length..];
        return (long)(bits >> 1) ^ -(long)(bits & 1);
    }
}
