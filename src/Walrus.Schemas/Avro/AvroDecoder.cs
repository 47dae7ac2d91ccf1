using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>
/// Converts Avro's binary encoding to human-readable JSON: unions are unwrapped, bytes are base64, and times are ISO 8601.
/// </summary>
internal sealed class AvroDecoder(PayloadReader from, Utf8JsonWriter into, bool namesBranches)
{
    /// <summary>Decodes a whole key or value. Confluent's serializers write top-level <c>bytes</c> without a length prefix.</summary>
    public void DecodePayload(AvroType root)
    {
        if (root.Kind == AvroKind.Bytes)
        {
            WriteBytes(root, from.Rest.Span);
            return;
        }

        Decode(root);
        SchemaException.Require(from.Rest.IsEmpty, "the payload has trailing bytes after the value");
    }

    private void Decode(AvroType type)
    {
        JsonText.CheckLimits(into);
        switch (type.Kind)
        {
            case AvroKind.Null:
                into.WriteNullValue();
                break;
            case AvroKind.Boolean:
                into.WriteBooleanValue(from.Take(1).Span[0] != 0);
                break;
            case AvroKind.Int or AvroKind.Long:
                WriteInteger(type, from.Zigzag());
                break;
            case AvroKind.Float:
                JsonText.WriteReal(into, BinaryPrimitives.ReadSingleLittleEndian(from.Take(sizeof(float)).Span), isSingle: true);
                break;
            case AvroKind.Double:
                JsonText.WriteReal(into, BinaryPrimitives.ReadDoubleLittleEndian(from.Take(sizeof(double)).Span), isSingle: false);
                break;
            case AvroKind.Bytes or AvroKind.Fixed:
                WriteBytes(type, from.Take(type.Kind == AvroKind.Fixed ? type.Size : from.Zigzag()).Span);
                break;
            case AvroKind.String:
                into.WriteStringValue(PayloadReader.CheckUtf8(from.Take(from.Zigzag())));
                break;
            case AvroKind.Enum:
                into.WriteStringValue(type.Symbols.GetAt(ReadIndex(type.Symbols.Count, type)).Key);
                break;
            case AvroKind.Union:
                DecodeUnion(type);
                break;
            case AvroKind.Array:
                into.WriteStartArray();
                DecodeBlocks(type);
                into.WriteEndArray();
                break;
            case AvroKind.Map:
                into.WriteStartObject();
                DecodeBlocks(type);
                into.WriteEndObject();
                break;
            default:
                into.WriteStartObject();
                foreach (AvroField field in type.Fields.Values)
                {
                    into.WritePropertyName(field.Name);
                    Decode(field.Type);
                }

                into.WriteEndObject();
                break;
        }
    }

    private void DecodeUnion(AvroType union)
    {
        AvroType branch = union.Members[ReadIndex(union.Members.Count, union)];
        bool isEvident =
            branch.Kind == AvroKind.Null || union.Members is [_] or [{ Kind: AvroKind.Null }, _] or [_, { Kind: AvroKind.Null }];
        if (!namesBranches || isEvident)
        {
            Decode(branch);
            return;
        }

        into.WriteStartObject();
        into.WritePropertyName(branch.ToString());
        Decode(branch);
        into.WriteEndObject();
    }

    private int ReadIndex(int count, AvroType type) =>
        from.Zigzag() is var index && index >= 0 && index < count
            ? (int)index
            : throw new SchemaException($"the payload selects union branch or enum symbol {index}, which {type} does not have");

    private void DecodeBlocks(AvroType type)
    {
        while (from.Zigzag() is not 0 and var count)
        {
            if (count < 0)
            {
                _ = from.Zigzag(); // Skip the block's size in bytes.
            }

            for (; count != 0; count -= Math.Sign(count))
            {
                if (type.Kind == AvroKind.Map)
                {
                    into.WritePropertyName(PayloadReader.CheckUtf8(from.Take(from.Zigzag())));
                }

                Decode(type.Members[0]);
            }
        }
    }

    private void WriteInteger(AvroType type, long value)
    {
        (long ticks, string format) = type.LogicalType switch
        {
            "date" => (TimeSpan.TicksPerDay, "yyyy-MM-dd"),
            "timestamp-millis" => (TimeSpan.TicksPerMillisecond, "yyyy-MM-dd'T'HH:mm:ss.fff'Z'"),
            "timestamp-micros" => (TimeSpan.TicksPerMicrosecond, "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'"),
            "local-timestamp-millis" => (TimeSpan.TicksPerMillisecond, "yyyy-MM-dd'T'HH:mm:ss.fff"),
            "local-timestamp-micros" => (TimeSpan.TicksPerMicrosecond, "yyyy-MM-dd'T'HH:mm:ss.ffffff"),
            _ => (0, ""),
        };
        Int128 time = DateTime.UnixEpoch.Ticks + ((Int128)value * ticks);
        if (ticks > 0 && time >= 0 && time <= DateTime.MaxValue.Ticks)
        {
            into.WriteStringValue(new DateTime((long)time, DateTimeKind.Utc).ToString(format, CultureInfo.InvariantCulture));
        }
        else
        {
            into.WriteNumberValue(value);
        }
    }

    private void WriteBytes(AvroType type, ReadOnlySpan<byte> bytes)
    {
        if (AvroScalars.IsDecimal(type) && bytes.Length <= AvroScalars.DecimalBytesMax)
        {
            BigInteger unscaled = new(bytes, isUnsigned: false, isBigEndian: true);
            string digits = BigInteger.Abs(unscaled).ToString(CultureInfo.InvariantCulture).PadLeft(type.Scale + 1, '0');
            into.WriteRawValue(
                (unscaled.Sign < 0 ? "-" : "") + (type.Scale == 0 ? digits : digits.Insert(digits.Length - type.Scale, ".")));
        }
        else if (type is { LogicalType: "uuid", Size: 16 })
        {
            into.WriteStringValue(new Guid(bytes, bigEndian: true));
        }
        else
        {
            into.WriteBase64StringValue(bytes);
        }
    }
}
