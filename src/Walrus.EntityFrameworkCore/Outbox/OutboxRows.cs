using System.Buffers.Binary;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Tables;
using Walrus.Protocol;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>Converts between records and rows. Rows outlive a release, so the encoding must stay readable.</summary>
/// <remarks>A header is its name, its value's length or -1, and the value, as <see cref="BinaryWriter"/> writes them.</remarks>
internal static class OutboxRows
{
    public static OutboxRecord ToRow(string topic, SerializedRecord record, Guid id, DateTimeOffset now)
    {
        EntryData data = record.Data;
        RecordHeaders headers = new(data.Headers) { [OutboxRecord.IdHeader] = id.ToString() };
        return new OutboxRecord
        {
            Id = id,
            Topic = topic,
            Key = data.Key?.ToArray(),
            KeyHash = HashKey(topic, data.Key ?? id.ToByteArray(), record.DeliverAt),
            Value = data.Value?.ToArray(),
            Headers = Encode(headers),
            Partition = record.Partition,
            Timestamp = data.Time?.ToUnixTimeMilliseconds(),
            DeliverAt = record.DeliverAt?.ToUnixTimeMilliseconds(),
            EnqueuedAt = now.ToUnixTimeMilliseconds(),
        };
    }

    public static SerializedRecord ToRecord(OutboxRecord row)
    {
        RecordHeaders headers = Decode(row.Headers);
        EntryData data = new() { Key = Bytes(row.Key), Value = Bytes(row.Value), Headers = headers, Time = Time(row.Timestamp) };
        return new SerializedRecord(data, row.Partition, Time(row.DeliverAt));
    }

    /// <summary>A scheduled record is ordered only with those that are due at the same time, so it blocks no others of its key.</summary>
    private static long HashKey(string topic, ReadOnlyMemory<byte> key, DateTimeOffset? deliverAt)
    {
        byte[] hash = deliverAt is { } due
            ? FieldHash.Of(RecordText.Encode(topic), key, RecordText.Encode(ScheduleNames.FormatTime(due)))
            : FieldHash.Of(RecordText.Encode(topic), key);
        return BinaryPrimitives.ReadInt64LittleEndian(hash);
    }

    private static byte[] Encode(RecordHeaders headers)
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes, RecordText.Strict);
        foreach ((string name, ReadOnlyMemory<byte>? value) in headers)
        {
            writer.Write(name);
            writer.Write(value?.Length ?? -1);
            writer.Write(value.GetValueOrDefault().Span);
        }

        return bytes.ToArray();
    }

    private static RecordHeaders Decode(byte[] bytes)
    {
        RecordHeaders headers = [];
        using BinaryReader reader = new(new MemoryStream(bytes), RecordText.Strict);
        while (reader.BaseStream.Position < bytes.Length)
        {
            string name = reader.ReadString();
            int length = reader.ReadInt32();
            if (length < 0)
            {
                headers.Add(name, null);
                continue;
            }

            headers.Add(name, bytes.AsMemory((int)reader.BaseStream.Position, length));
            reader.BaseStream.Position += length;
        }

        return headers;
    }

    // The implicit conversion would turn null into an empty value.
    private static ReadOnlyMemory<byte>? Bytes(byte[]? bytes) => bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;

    private static DateTimeOffset? Time(long? milliseconds) =>
        milliseconds is { } some ? DateTimeOffset.FromUnixTimeMilliseconds(some) : null;
}
