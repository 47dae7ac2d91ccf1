using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>
/// Rewrites the JSON of <see cref="ProtobufDecoder"/> in another <see cref="JsonForm"/>. A well-known type stays an object of its fields
/// if its standard JSON cannot express the value.
/// </summary>
internal sealed class ProtobufStandardJson(Utf8JsonWriter into, ProtoFile schema, JsonForm form)
{
    private readonly SchemaBudget _budget = new(SchemaBudget.DefaultBytes, 2L * SchemaBudget.StepsMax);

    public void Decode(ProtoMessage message, ReadOnlyMemory<byte> bytes) => WriteMessage(message, FieldsOf(message, bytes));

    private static JsonElement FieldsOf(ProtoMessage message, ReadOnlyMemory<byte> bytes) =>
        JsonText.ParseOwn(JsonText.Write(json => new ProtobufDecoder(json).Decode(message, bytes)));

    private void WriteMessage(ProtoMessage message, JsonElement fields)
    {
        bool shortens = form.HasFlag(JsonForm.WellKnownTypes) && message.File.Package == "google.protobuf";
        if (shortens && ProtobufWellKnownTypes.IsWrapper(message))
        {
            WriteField(message.Fields[0], fields.Find("value"));
        }
        else if (shortens && ProtobufWellKnownTypes.HasShortForm(message))
        {
            into.WriteRawValue(ProtobufWellKnownTypes.Shorten(message, fields) ?? fields.GetRawText(), skipInputValidation: true);
        }
        else if (shortens && message.FullName == ProtobufAny.Name)
        {
            WriteAny(fields);
        }
        else
        {
            into.WriteStartObject();
            WriteFields(message, fields);
            into.WriteEndObject();
        }
    }

    private void WriteAny(JsonElement any)
    {
        string? url = any.Find("type_url").AsString();
        if (ProtobufAny.FindType(schema, url) is not { } type || Unpack(type, any.Find("value")) is not { } fields)
        {
            any.WriteTo(into);
            return;
        }

        into.WriteStartObject();
        into.WriteString(ProtobufAny.TypeProperty, url);
        if (ProtobufAny.IsNested(type))
        {
            into.WritePropertyName("value");
            JsonText.CheckLimits(into);
            WriteMessage(type, fields);
        }
        else
        {
            WriteFields(type, fields);
        }

        into.WriteEndObject();
    }

    /// <summary>Decodes the content of an <c>Any</c>. Returns null if it is not a message of its type.</summary>
    private JsonElement? Unpack(ProtoMessage type, JsonElement? base64)
    {
        byte[] bytes = (base64 is { } given ? JsonScalars.Base64(given) : null) ?? [];
        _budget.Reserve(2L * bytes.Length); // Each level of nested Any values has its own copy.
        try
        {
            return FieldsOf(type, bytes);
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    private void WriteFields(ProtoMessage message, JsonElement fields)
    {
        _budget.Spend(message.Fields.Count);
        ILookup<string, JsonElement?> given =
            fields.EnumerateObject().ToLookup(static one => one.Name, static one => (JsonElement?)one.Value, StringComparer.Ordinal);
        foreach (ProtoField field in message.Fields.Where(field => message.FindField(field.Name) == field))
        {
            if (given.Contains(field.Name) || (form.HasFlag(JsonForm.Defaults) && (field.IsRepeated || field.HasImplicitPresence)))
            {
                into.WritePropertyName(field.Name);
                WriteField(field, given[field.Name].LastOrDefault());
            }
        }
    }

    private void WriteField(ProtoField field, JsonElement? value)
    {
        JsonText.CheckLimits(into);
        switch (value)
        {
            case null:
                into.WriteRawValue(DefaultOf(field), skipInputValidation: true);
                break;
            case { ValueKind: JsonValueKind.Object } entries when field.Map is var (_, entryValue):
                into.WriteStartObject();
                foreach (JsonProperty entry in entries.EnumerateObject())
                {
                    into.WritePropertyName(entry.Name);
                    WriteField(entryValue, entry.Value);
                }

                into.WriteEndObject();
                break;
            case { ValueKind: JsonValueKind.Array } items:
                into.WriteStartArray();
                foreach (JsonElement item in items.EnumerateArray())
                {
                    WriteField(field, item);
                }

                into.WriteEndArray();
                break;
            case { ValueKind: JsonValueKind.Object } fields:
                WriteMessage(field.Message!, fields);
                break;
            case { ValueKind: JsonValueKind.String } when IsWrittenAsNull(field):
                into.WriteNullValue();
                break;
            case { } scalar:
                scalar.WriteTo(into);
                break;
        }
    }

    private bool IsWrittenAsNull(ProtoField field) => form.HasFlag(JsonForm.WellKnownTypes) && ProtobufWellKnownTypes.AcceptsNull(field);

    private string DefaultOf(ProtoField field) => field switch
    {
        { Map: not null } => "{}",
        { IsRepeated: true } => "[]",
        { Type: ProtoType.String or ProtoType.Bytes } => "\"\"",
        { Type: ProtoType.Bool } => "false",
        _ when IsWrittenAsNull(field) => "null",
        { NamedType: ProtoEnum type } when type.FindValue(0) is { } zero => JsonText.Write(json => json.WriteStringValue(zero.Name)),
        _ => "0",
    };
}
