using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>Reads and writes JSON within the registry's limits.</summary>
internal static class JsonText
{
    /// <summary>Parses the text of a schema. As in the Java parsers, comments are allowed and a repeated key has its last value.</summary>
    public static JsonElement Parse(string text)
    {
        try
        {
            // The copy removes repeated keys. It also fails on an invalid string escape, so that later reads cannot.
            JsonDocumentOptions options = new() { MaxDepth = SchemaLimits.DepthMax, CommentHandling = JsonCommentHandling.Skip };
            return JsonElement.Parse(Write(writer => Copy(JsonElement.Parse(text, options), writer, sorts: false)), options);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new SchemaException($"the text is not valid JSON: {failure.Message}");
        }
    }

    /// <summary>Parses a value to encode. A repeated key is an error, because one of its values would be lost.</summary>
    public static JsonElement ParseValue(ReadOnlyMemory<byte> json)
    {
        SchemaException.Require(json.Length <= Schema.DecodedBytesMax, $"the JSON exceeds {Schema.DecodedBytesMax} bytes");
        try
        {
            JsonElement value = JsonElement.Parse(
                PayloadReader.CheckUtf8(json.Span.StartsWith(Encoding.UTF8.Preamble) ? json[Encoding.UTF8.Preamble.Length..] : json),
                new JsonDocumentOptions { MaxDepth = SchemaLimits.DepthMax, AllowDuplicateProperties = false });

            // Writing fails on an invalid string escape, so that later reads cannot.
            using Utf8JsonWriter check = new(Stream.Null);
            value.WriteTo(check);
            return value;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new SchemaException($"the text is not valid JSON: {failure.Message}");
        }
    }

    /// <summary>Parses JSON that this assembly has written, and whose depth is therefore bounded.</summary>
    public static JsonElement ParseOwn(string json) =>
        JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = 4 * SchemaLimits.DepthMax });

    /// <summary>Creates a writer that leaves non-ASCII text readable. Its output is never embedded in HTML.</summary>
    public static Utf8JsonWriter CreateWriter(IBufferWriter<byte> into) =>
        new(into, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true });

    public static string Write(Action<Utf8JsonWriter> write)
    {
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter writer = CreateWriter(bytes))
        {
            write(writer);
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    /// <summary>
    /// Writes a JSON value. Object keys are sorted ordinally if <paramref name="sorts"/> is true, and otherwise keep their order.
    /// </summary>
    public static void Copy(JsonElement value, Utf8JsonWriter into, bool sorts)
    {
        if (value.ValueKind == JsonValueKind.Object)
        {
            into.WriteStartObject();
            CopyProperties(value.EnumerateObject(), into, sorts);
            into.WriteEndObject();
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            into.WriteStartArray();
            foreach (JsonElement item in value.EnumerateArray())
            {
                Copy(item, into, sorts);
            }

            into.WriteEndArray();
        }
        else
        {
            value.WriteTo(into);
        }
    }

    public static void CopyProperties(IEnumerable<JsonProperty> properties, Utf8JsonWriter into, bool sorts)
    {
        OrderedDictionary<string, JsonElement> values = new(StringComparer.Ordinal);
        foreach (JsonProperty property in sorts ? properties.OrderBy(static item => item.Name, StringComparer.Ordinal) : properties)
        {
            values[property.Name] = property.Value;
        }

        foreach ((string name, JsonElement value) in values)
        {
            into.WritePropertyName(name);
            Copy(value, into, sorts);
        }
    }

    /// <summary>Returns a property of an object, or null if it is absent.</summary>
    public static JsonElement? Find(this JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement value) ? value : null;

    /// <summary>Returns the value as a string, or null if it is not a JSON string.</summary>
    public static string? AsString(this JsonElement? value) => value is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    /// <summary>Writes a floating-point number. JSON has no literal for NaN and the infinities, so they become strings.</summary>
    public static void WriteReal(Utf8JsonWriter into, double value, bool isSingle)
    {
        if (!double.IsFinite(value))
        {
            into.WriteStringValue(value.ToString(System.Globalization.CultureInfo.InvariantCulture));
        }
        else if (isSingle)
        {
            into.WriteNumberValue((float)value);
        }
        else
        {
            into.WriteNumberValue(value);
        }
    }

    /// <summary>Throws if the JSON written so far exceeds the depth or size limit for a decoded record.</summary>
    public static void CheckLimits(Utf8JsonWriter writer)
    {
        if (writer.CurrentDepth > SchemaLimits.DepthMax || writer.BytesCommitted + writer.BytesPending > Schema.DecodedBytesMax)
        {
            throw new SchemaException($"the decoded value exceeds {Schema.DecodedBytesMax} bytes or {SchemaLimits.DepthMax} levels");
        }
    }
}
