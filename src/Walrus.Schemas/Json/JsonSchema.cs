using System.Text;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>A JSON Schema, from draft 4 to 2020-12.</summary>
internal sealed class JsonSchema(string text, JsonRules root) : Schema(text)
{
    private JsonRules Root => root;

    public static JsonSchema Parse(string text, List<(string Name, string Text)> dependencies, bool normalizes, SchemaBudget budget)
    {
        JsonElement json = JsonText.Parse(text);
        string canonical = JsonText.Write(writer => JsonText.Copy(json, writer, normalizes));

        // Read the keys in the order in which they will be stored, because it decides between two subschemas with the same $id.
        return new JsonSchema(canonical, JsonSchemaParser.Parse(normalizes ? JsonText.Parse(canonical) : json, dependencies, budget));
    }

    private protected override ProblemList Compare(Schema writer, SchemaBudget budget) =>
        new JsonCompatibility(budget).Check(root, [((JsonSchema)writer).Root], new SchemaPath(null, "$"));

    private protected override void Decode(ReadOnlyMemory<byte> payload, Utf8JsonWriter into, JsonForm form)
    {
        try
        {
            // A JsonDocument would index the tokens, which takes up to twelve times the payload's size.
            Utf8JsonReader from = new(PayloadReader.CheckUtf8(payload), new JsonReaderOptions { MaxDepth = SchemaLimits.DepthMax });
            while (from.Read())
            {
                CopyToken(ref from, into);
                JsonText.CheckLimits(into);
            }
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new SchemaException($"the payload is not valid JSON: {failure.Message}");
        }
    }

    private protected override byte[] Encode(JsonElement value, string? messageType, SchemaBudget budget) =>
        new JsonValidator(budget).Check(root, value, SchemaPath.Root) is { } problem
            ? throw problem.ToException()
            : Encoding.UTF8.GetBytes(JsonText.Write(value.WriteTo));

    private static void CopyToken(ref Utf8JsonReader from, Utf8JsonWriter into)
    {
        switch (from.TokenType)
        {
            case JsonTokenType.StartObject:
                into.WriteStartObject();
                break;
            case JsonTokenType.EndObject:
                into.WriteEndObject();
                break;
            case JsonTokenType.StartArray:
                into.WriteStartArray();
                break;
            case JsonTokenType.EndArray:
                into.WriteEndArray();
                break;
            case JsonTokenType.PropertyName:
                into.WritePropertyName(TextOf(from));
                break;
            case JsonTokenType.String:
                into.WriteStringValue(TextOf(from));
                break;
            default:
                into.WriteRawValue(from.ValueSpan, skipInputValidation: true);
                break;
        }
    }

    private static ReadOnlySpan<byte> TextOf(Utf8JsonReader from) =>
        from.ValueIsEscaped ? Encoding.UTF8.GetBytes(from.GetString()!) : from.ValueSpan;
}
