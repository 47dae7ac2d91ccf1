using System.Globalization;
using System.Text;
using System.Text.Json;
using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace Walrus.Schemas;

/// <summary>Converts a Protobuf message to JSON with the schema's field names. Unknown fields are omitted.</summary>
internal sealed class ProtobufDecoder(ProtobufFile file, Utf8JsonWriter into)
{
    private readonly ProtobufWire _wire = new();

    public void Decode(DescriptorProto message, ReadOnlyMemory<byte> bytes)
    {
        into.WriteStartObject();
        foreach (IGrouping<int, WireValue> values in _wire.Read(bytes))
        {
            if (file.FindField(message, values.Key) is { } field)
            {
                into.WritePropertyName(field.Name);
                WriteField(field, _wire.Unpack(values, field.type));
            }
        }

        into.WriteEndObject();
    }

    private void WriteField(FieldDescriptorProto field, List<WireValue> values)
    {
        if (file.MapOf(field) is var (key, value))
        {
            into.WriteStartObject();
            foreach (ILookup<int, WireValue> entry in values.Select(one => _wire.Read(one.Bytes)))
            {
                into.WritePropertyName(KeyOf(key.type, _wire.Unpack(entry[key.Number], key.type).LastOrDefault()));
                Write(value, _wire.Unpack(entry[value.Number], value.type).LastOrDefault());
            }

            into.WriteEndObject();
        }
        else if (field.label == FieldDescriptorProto.Label.LabelRepeated)
        {
            into.WriteStartArray();
            values.ForEach(one => Write(field, one));
            into.WriteEndArray();
        }
        else
        {
            Write(field, values.LastOrDefault());
        }
    }

    private static string KeyOf(FieldType type, WireValue key) => type switch
    {
        FieldType.TypeString => Encoding.UTF8.GetString(PayloadReader.CheckUtf8(key.Bytes)),
        FieldType.TypeBool => key.Bits == 0 ? "false" : "true",
        _ => key.ToInteger(type).ToString(CultureInfo.InvariantCulture),
    };

    private void Write(FieldDescriptorProto field, WireValue value)
    {
        JsonText.CheckLimits(into);
        switch (field.type)
        {
            case FieldType.TypeMessage or FieldType.TypeGroup:
                Decode(file.MessageOf(field), value.Bytes);
                break;
            case FieldType.TypeString:
                into.WriteStringValue(PayloadReader.CheckUtf8(value.Bytes));
                break;
            case FieldType.TypeBytes:
                into.WriteBase64StringValue(value.Bytes.Span);
                break;
            case FieldType.TypeFloat or FieldType.TypeDouble:
                JsonText.WriteReal(into, value.ToReal(), isSingle: field.type == FieldType.TypeFloat);
                break;
            case FieldType.TypeEnum when file.FindSymbol(field, (int)value.Bits) is { } symbol:
                into.WriteStringValue(symbol);
                break;
            default:
                into.WriteRawValue(KeyOf(field.type, value), skipInputValidation: true);
                break;
        }
    }
}
