using System.Buffers.Binary;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;

namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>
/// Record batches as cases write them: <c>{"records": [{"k", "v", "h", "t"}], "codec": "gzip", "producer", "epoch", "sequence" …}</c>.
/// Wrong ones, too.
/// </summary>
internal static class RecordedBatches
{
    private const int HeadBytes = 21;
    private const int TailHeadBytes = 40;
    private const int ControlBit = 0x20;
    private const int MarkerAttributes = 0x30;
    private const long Then = 1_700_000_000_000;

    public static byte[] Write(JsonNode batches)
    {
        if (batches is JsonValue hex)
        {
            return Convert.FromHexString(hex.ToString());
        }

        using MemoryStream into = new();
        foreach (JsonNode? batch in batches as JsonArray ?? (IEnumerable<JsonNode?>)[batches])
        {
            into.Write(WriteOne((JsonObject)batch!));
        }

        return into.ToArray();
    }

    public static JsonArray Read(byte[] bytes)
    {
        JsonArray batches = [];
        ByteReader from = new(bytes);
        while (from.Left >= HeadBytes + TailHeadBytes)
        {
            batches.Add(ReadOne(from));
        }

        return batches;
    }

    private static byte[] WriteOne(JsonObject batch)
    {
        JsonArray records = batch["records"] as JsonArray ?? [];
        long first = RecordedTime.Sent(Number(batch, "time", Then));
        long latest = first;
        using MemoryStream body = new();
        for (int i = 0; i < records.Count; i++)
        {
            JsonObject record = (JsonObject)records[i]!;
            long time = record.ContainsKey("t") ? RecordedTime.Sent(Number(record, "t", 0)) : first;
            latest = i == 0 ? time : Math.Max(latest, time);
            byte[] one = WriteRecord(record, time - first, Number(record, "delta", i));
            ZigZag(one.Length, body);
            body.Write(one);
        }

        string codec = batch["codec"]?.ToString() ?? "none";
        byte[] content = codec == "gzip" ? Gzip(body.ToArray())
            : batch["body"] is { } given ? Convert.FromHexString(given.ToString())
            : body.ToArray();
        int attributes = (int)Number(batch, "attributes", 0) | Array.IndexOf(["none", "gzip", "snappy", "lz4", "zstd"], codec);
        byte[] tail = new byte[TailHeadBytes + content.Length];
        BinaryPrimitives.WriteInt16BigEndian(tail, (short)attributes);
        BinaryPrimitives.WriteInt32BigEndian(tail.AsSpan(2), (int)Number(batch, "last", records.Count - 1));
        BinaryPrimitives.WriteInt64BigEndian(tail.AsSpan(6), first);
        BinaryPrimitives.WriteInt64BigEndian(
            tail.AsSpan(14), batch.ContainsKey("maxTime") ? RecordedTime.Sent(Number(batch, "maxTime", 0)) : latest);
        BinaryPrimitives.WriteInt64BigEndian(tail.AsSpan(22), Number(batch, "producer", -1));
        BinaryPrimitives.WriteInt16BigEndian(tail.AsSpan(30), (short)Number(batch, "epoch", -1));
        BinaryPrimitives.WriteInt32BigEndian(tail.AsSpan(32), (int)Number(batch, "sequence", -1));
        BinaryPrimitives.WriteInt32BigEndian(tail.AsSpan(36), (int)Number(batch, "count", records.Count));
        content.CopyTo(tail, TailHeadBytes);
        byte[] head = new byte[HeadBytes];
        BinaryPrimitives.WriteInt64BigEndian(head, Number(batch, "base", 0));
        BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(8), (int)Number(batch, "length", 9 + tail.Length));
        BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(12), (int)Number(batch, "leaderEpoch", -1));
        head[16] = (byte)Number(batch, "magic", 2);
        BinaryPrimitives.WriteUInt32BigEndian(head.AsSpan(17), (uint)Number(batch, "crc", Crc32C.Compute(tail)));
        return [.. head, .. tail];
    }

    private static byte[] WriteRecord(JsonObject record, long timeDelta, long offsetDelta)
    {
        using MemoryStream into = new();
        into.WriteByte(0);
        ZigZag(timeDelta, into);
        ZigZag(offsetDelta, into);
        Sized(BytesOf(record["k"]), into);
        Sized(BytesOf(record["v"]), into);
        JsonObject headers = record["h"] as JsonObject ?? [];
        ZigZag(headers.Count, into);
        foreach ((string name, JsonNode? value) in headers)
        {
            Sized(Encoding.UTF8.GetBytes(name), into);
            Sized(BytesOf(value), into);
        }

        return into.ToArray();
    }

    private static JsonObject ReadOne(ByteReader from)
    {
        long first = from.Number(sizeof(long));
        int length = (int)from.Number(sizeof(int));
        long leaderEpoch = from.Number(sizeof(int));
        _ = from.Take(1);
        uint crc = (uint)from.Number(sizeof(uint));
        byte[] bytes = from.Take(length - 9);
        ByteReader tail = new(bytes);
        long attributes = tail.Number(sizeof(short));
        JsonObject batch = new() { ["base"] = first, ["leaderEpoch"] = leaderEpoch, ["last"] = tail.Number(sizeof(int)) };
        long firstTime = tail.Number(sizeof(long));
        batch["maxTime"] = RecordedTime.Seen(tail.Number(sizeof(long)));
        (long producer, long epoch, long sequence) = (tail.Number(sizeof(long)), tail.Number(sizeof(short)), tail.Number(sizeof(int)));
        long count = tail.Number(sizeof(int));
        if ((attributes & ControlBit) != 0 && Crc32C.Compute(bytes) == crc)
        {
            JsonObject marker = ReadRecord(new ByteReader(tail.Take((int)tail.ZigZag())), first, firstTime);
            (batch["producer"], batch["end"]) = (producer, marker["k"]!.ToString() == "\0\0\0\0" ? "abort" : "commit");
            _ = batch.Remove("maxTime");
            if ((attributes, sequence, marker["v"]?.ToString()) != (MarkerAttributes, -1, "\0\0\0\0\0\0") || producer < 0 || epoch < 0)
            {
                batch["marker"] = "wrong";
            }

            return batch;
        }

        batch["count"] = count;
        if (Crc32C.Compute(bytes) != crc)
        {
            batch["crc"] = "wrong";
        }

        if (attributes != 0)
        {
            batch["attributes"] = attributes;
        }

        if (producer != -1)
        {
            (batch["producer"], batch["epoch"], batch["sequence"]) = (producer, epoch, sequence);
        }

        ByteReader body = (attributes & 7) == 1 ? new ByteReader(Gunzip(tail.Take(tail.Left))) : tail;
        if ((attributes & 7) < 2)
        {
            batch["records"] = new JsonArray(
            [
                .. Enumerable.Range(0, (int)count).Select(_ => ReadRecord(new ByteReader(body.Take((int)body.ZigZag())), first, firstTime)),
            ]);
        }

        return batch;
    }

    private static JsonObject ReadRecord(ByteReader from, long firstOffset, long firstTime)
    {
        _ = from.Take(1);
        JsonObject record = new()
        {
            ["t"] = RecordedTime.Seen(firstTime + from.ZigZag()),
            ["offset"] = firstOffset + from.ZigZag(),
            ["k"] = Show(from),
            ["v"] = Show(from),
        };
        JsonObject headers = [];
        for (long left = from.ZigZag(); left > 0; left--)
        {
            headers[Encoding.UTF8.GetString(from.Take((int)from.ZigZag()))] = Show(from);
        }

        if (headers.Count > 0)
        {
            record["h"] = headers;
        }

        return record;
    }

    private static JsonNode? Show(ByteReader from)
    {
        int length = (int)from.ZigZag();
        if (length < 0)
        {
            return null;
        }

        byte[] bytes = from.Take(length);
        try
        {
            return new UTF8Encoding(false, throwOnInvalidBytes: true).GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            return new JsonObject { ["hex"] = Convert.ToHexStringLower(bytes) };
        }
    }

    private static byte[]? BytesOf(JsonNode? value) => value switch
    {
        null => null,
        JsonObject hex => Convert.FromHexString(hex["hex"]!.ToString()),
        _ => Encoding.UTF8.GetBytes(value.ToString()),
    };

    private static void Sized(byte[]? bytes, MemoryStream into)
    {
        ZigZag(bytes?.Length ?? -1, into);
        into.Write(bytes);
    }

    private static void ZigZag(long value, MemoryStream into) => LayoutCodec.WriteVarint((value << 1) ^ (value >> 63), into);

    private static long Number(JsonObject values, string name, long absent) =>
        values[name] is { } value ? long.Parse(value.ToString(), CultureInfo.InvariantCulture) : absent;

    private static byte[] Gzip(byte[] plain)
    {
        using MemoryStream into = new();
        using (GZipStream gzip = new(into, CompressionMode.Compress))
        {
            gzip.Write(plain);
        }

        return into.ToArray();
    }

    private static byte[] Gunzip(byte[] compressed)
    {
        using MemoryStream into = new();
        using GZipStream gzip = new(new MemoryStream(compressed), CompressionMode.Decompress);
        gzip.CopyTo(into);
        return into.ToArray();
    }
}
