using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>Converts a Protobuf message to JSON with the schema's field names. Unknown fields are omitted.</summary>
internal sealed class ProtobufDecoder(Utf8JsonWriter into)
{
    /// <summary>Has twice the usual steps, because each value is read once to index it and once to write it.</summary>
    private readonly SchemaBudget _budget = new(SchemaBudget.DefaultBytes, 2L * SchemaBudget.StepsMax);

    private ProtobufWire Wire => field ??= new ProtobufWire(_budget);

    public void Decode(ProtoMessage message, ReadOnlyMemory<byte> bytes)
    {
        into.WriteStartObject();
        foreach ((ProtoField field, List<int> offsets) in Index(message, bytes).Where(static one => one.Value.Count > 0))
        {
            into.WritePropertyName(field.Name);
            IEnumerable<WireValue> values =
                offsets.SelectMany(offset => Wire.Unpack(Wire.ReadTagged(new PayloadReader(bytes[offset..])), field.Type));
            bool isSplit = offsets.Count > 1 && field is { Message: not null, IsRepeated: false };
            WriteField(field, isSplit ? [Merge(field, values)] : values);
        }

        into.WriteEndObject();
    }

    /// <summary>Finds the values of each field, which need not be adjacent. Offsets take an eighth of the memory of values.</summary>
    private OrderedDictionary<ProtoField, List<int>> Index(ProtoMessage message, ReadOnlyMemory<byte> bytes)
    {
        OrderedDictionary<ProtoField, List<int>> index = [];
        Dictionary<ProtoOneof, List<int>>? chosen = null;
        for (PayloadReader from = new(bytes); !from.Rest.IsEmpty;)
        {
            int offset = bytes.Length - from.Rest.Length;
            if (message.FindField(Wire.ReadTagged(from).Number) is { } field)
            {
                if (!index.TryGetValue(field, out List<int>? offsets))
                {
                    index[field] = offsets = [];
                }

                offsets.Add(offset);
                if (field.Oneof is { } oneof)
                {
                    // The last field of a oneof replaces the others.
                    chosen ??= [];
                    if (chosen.TryGetValue(oneof, out List<int>? previous) && previous != offsets)
                    {
                        previous.Clear();
                    }

                    chosen[oneof] = offsets;
                }
            }
        }

        return index;
    }

    private void WriteField(ProtoField field, IEnumerable<WireValue> values)
    {
        JsonText.CheckLimits(into);
        if (field.Map is var (key, value))
        {
            into.WriteStartObject();
            foreach (WireValue entry in values)
            {
                into.WritePropertyName(KeyOf(key.Type, LastValue(key, entry)));
                Write(value, LastValue(value, entry));
            }

            into.WriteEndObject();
        }
        else if (field.IsRepeated)
        {
            into.WriteStartArray();
            foreach (WireValue element in values)
            {
                Write(field, element);
            }

            into.WriteEndArray();
        }
        else
        {
            Write(field, values.LastOrDefault());
        }
    }

    /// <summary>Joins the occurrences of a singular message field, which are parts of one value.</summary>
    private WireValue Merge(ProtoField field, IEnumerable<WireValue> parts)
    {
        ArrayBufferWriter<byte> joined = new();
        foreach (WireValue part in parts)
        {
            _budget.Reserve(2L * part.Bytes.Length);
            joined.Write(part.Bytes.Span);
        }

        return new WireValue(field.Number, WireType.Bytes, 0, joined.WrittenMemory);
    }

    private WireValue LastValue(ProtoField field, WireValue entry) =>
        Wire.Read(entry.Bytes).Where(one => one.Number == field.Number).SelectMany(one => Wire.Unpack(one, field.Type)).LastOrDefault();

    private static string KeyOf(ProtoType type, WireValue key) => type switch
    {
        ProtoType.String => Encoding.UTF8.GetString(PayloadReader.CheckUtf8(key.Bytes)),
        ProtoType.Bool => key.Bits == 0 ? "false" : "true",
        _ => key.ToInteger(type).ToString(CultureInfo.InvariantCulture),
    };

    private void Write(ProtoField field, WireValue value)
    {
        JsonText.CheckLimits(into);
        switch (field.Type)
        {
            case ProtoType.Message or ProtoType.Group:
                Decode(field.Message!, value.Bytes);
                break;
            case ProtoType.String:
                into.WriteStringValue(PayloadReader.CheckUtf8(value.Bytes));
                break;
            case ProtoType.Bytes:
                into.WriteBase64StringValue(value.Bytes.Span);
                break;
            case ProtoType.Float or ProtoType.Double:
                JsonText.WriteReal(into, value.ToReal(), isSingle: field.Type == ProtoType.Float);
                break;
            case ProtoType.Enum when ((ProtoEnum)field.NamedType!).FindValue((int)value.Bits) is { } symbol:
                into.WriteStringValue(symbol.Name);
                break;
            default:
                into.WriteRawValue(KeyOf(field.Type, value), skipInputValidation: true);
                break;
        }
    }
}
