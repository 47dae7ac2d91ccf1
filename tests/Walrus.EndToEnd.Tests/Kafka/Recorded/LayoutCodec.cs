using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Walrus.Kafka.Tests.Layouts;

namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>
/// Messages by their layout in docs/internals/formats/kafka-messages.txt, from and to JSON. Knows nothing of the product's codec.
/// </summary>
internal sealed class LayoutCodec(int version, bool isFlexible)
{
    /// <summary>The bytes of a message. A field that is left out has its default.</summary>
    public byte[] Write(Field[] fields, JsonObject values)
    {
        using MemoryStream into = new();
        WriteStruct(fields, values, into);
        return into.ToArray();
    }

    /// <summary>The message that begins at <paramref name="from"/>'s place.</summary>
    public JsonObject Read(Field[] fields, ByteReader from)
    {
        JsonObject values = [];
        foreach (Field field in fields.Where(field => field.IsIn(version) && field.Tag is null))
        {
            values[field.Name] = Read(field, from);
        }

        for (int left = isFlexible ? from.Varint() : 0; left > 0; left--)
        {
            int tag = from.Varint();
            ByteReader piece = new(from.Take(from.Varint()));
            Field? known = fields.FirstOrDefault(field => field.Tag == tag && field.IsIn(version));
            values[known?.Name ?? $"tag{tag}"] = known is null ? "unknown" : Read(known, piece);
        }

        return values;
    }

    private void WriteStruct(Field[] fields, JsonObject values, MemoryStream into)
    {
        foreach ((string name, _) in values)
        {
            if (!Array.Exists(fields, field => field.Name == name))
            {
                throw new ArgumentException($"The layout has no field '{name}'.", nameof(values));
            }
        }

        List<(int Tag, byte[] Bytes)> tagged = [];
        foreach (Field field in fields.Where(field => field.IsIn(version)))
        {
            JsonNode? value = values.ContainsKey(field.Name) ? values[field.Name] : DefaultOf(field);
            if (field.Tag is not { } tag)
            {
                Write(field, value, into);
            }
            else if (value is not null)
            {
                using MemoryStream piece = new();
                Write(field, value, piece);
                tagged.Add((tag, piece.ToArray()));
            }
        }

        if (isFlexible)
        {
            WriteVarint(tagged.Count, into);
            foreach ((int tag, byte[] bytes) in tagged)
            {
                WriteVarint(tag, into);
                WriteVarint(bytes.Length, into);
                into.Write(bytes);
            }
        }
    }

    private static JsonValue? DefaultOf(Field field) => field.Default switch
    {
        null => null,
        "true" => JsonValue.Create(true),
        "false" => JsonValue.Create(false),
        string number => JsonValue.Create(long.Parse(number, CultureInfo.InvariantCulture)),
    };

    private void Write(Field field, JsonNode? value, MemoryStream into)
    {
        bool mayBeNull = version >= field.NullableFrom;
        if (field.IsArray)
        {
            JsonArray items = value as JsonArray ?? [];
            WriteLength(value is null && mayBeNull ? -1 : items.Count, wide: true, into);
            foreach (JsonNode? item in items)
            {
                WriteOne(field, item, into);
            }
        }
        else if (field.Type is null && field.NullableFrom != int.MaxValue)
        {
            into.WriteByte(value is null ? (byte)0xFF : (byte)1);
            if (value is not null)
            {
                WriteOne(field, value, into);
            }
        }
        else
        {
            WriteOne(field, value is null && !mayBeNull && field.Type is "str" or "bytes" && value is null ? "" : value, into);
        }
    }

    private void WriteOne(Field field, JsonNode? value, MemoryStream into)
    {
        switch (field.Type)
        {
            case null:
                WriteStruct(field.Items, value as JsonObject ?? [], into);
                break;
            case "str":
                WriteSized(value is null ? null : Encoding.UTF8.GetBytes(value.ToString()), wide: false, into);
                break;
            case "bytes":
                WriteSized(value switch
                {
                    null => null,
                    JsonObject said when said["text"] is { } text => Encoding.UTF8.GetBytes(text.ToString()),
                    JsonObject subscription => Subscription((JsonArray)subscription["topics"]!),
                    _ => Convert.FromHexString(value.ToString()),
                }, wide: true, into);
                break;
            case "records":
                WriteSized(value is null ? null : RecordedBatches.Write(value), wide: true, into);
                break;
            case "uuid":
                into.Write(value is null ? new byte[16] : Convert.FromHexString(value.ToString()));
                break;
            case "bool":
                into.WriteByte(value?.GetValue<bool>() == true ? (byte)1 : (byte)0);
                break;
            default:
                long number = value is null ? 0 : long.Parse(value.ToString(), CultureInfo.InvariantCulture);
                byte[] bytes = new byte[sizeof(long)];
                BinaryPrimitives.WriteInt64BigEndian(bytes, field.Name == "time" ? RecordedTime.Sent(number) : number);
                into.Write(bytes.AsSpan(sizeof(long) - SizeOf(field.Type)));
                break;
        }
    }

    private JsonNode? Read(Field field, ByteReader from)
    {
        if (!field.IsArray)
        {
            return field.Type is null && field.NullableFrom != int.MaxValue && field.Tag is null && from.Take(1)[0] == 0xFF
                ? null
                : ReadOne(field, from);
        }

        int count = from.Length(isFlexible, wide: true);
        return count < 0 ? null : new JsonArray([.. Enumerable.Range(0, count).Select(_ => ReadOne(field, from))]);
    }

    private JsonNode? ReadOne(Field field, ByteReader from)
    {
        switch (field.Type)
        {
            case null:
                return Read(field.Items, from);
            case "str" or "bytes" or "records":
                int length = from.Length(isFlexible, wide: field.Type != "str");
                byte[]? bytes = length < 0 ? null : from.Take(length);
                return bytes is null ? null
                    : field.Type == "str" ? Encoding.UTF8.GetString(bytes)
                    : field.Type == "bytes" ? Convert.ToHexStringLower(bytes)
                    : RecordedBatches.Read(bytes);
            case "uuid":
                return Convert.ToHexStringLower(from.Take(16));
            case "bool":
                return from.Take(1)[0] != 0;
            default:
                long value = from.Number(SizeOf(field.Type));
                return field.Name is "time" or "appendTime" ? RecordedTime.Seen(value) : value;
        }
    }

    private static int SizeOf(string type) => type switch
    {
        "i8" => 1,
        "i16" or "u16" => 2,
        "i32" => 4,
        _ => 8,
    };

    /// <summary>What a consumer of these topics says when it joins a group.</summary>
    private static byte[] Subscription(JsonArray topics)
    {
        using MemoryStream into = new();
        LayoutCodec plain = new(0, isFlexible: false);
        into.Write([0, 0]);
        plain.WriteLength(topics.Count, wide: true, into);
        foreach (JsonNode? topic in topics)
        {
            plain.WriteSized(Encoding.UTF8.GetBytes(topic!.ToString()), wide: false, into);
        }

        plain.WriteLength(-1, wide: true, into);
        return into.ToArray();
    }

    private void WriteSized(byte[]? bytes, bool wide, MemoryStream into)
    {
        WriteLength(bytes?.Length ?? -1, wide, into);
        into.Write(bytes);
    }

    private void WriteLength(int length, bool wide, MemoryStream into)
    {
        if (isFlexible)
        {
            WriteVarint(length + 1, into);
            return;
        }

        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, length);
        into.Write(bytes.AsSpan(wide ? 0 : sizeof(short)));
    }

    internal static void WriteVarint(long value, MemoryStream into)
    {
        for (ulong rest = (ulong)value; ; rest >>= 7)
        {
            into.WriteByte((byte)(rest < 0x80 ? rest : rest | 0x80));
            if (rest < 0x80)
            {
                return;
            }
        }
    }
}
