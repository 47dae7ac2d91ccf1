using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>A JSON Schema, from draft 4 to 2020-12.</summary>
internal sealed class JsonSchema(string text, JsonRules root) : Schema(text)
{
    private JsonRules Root => root;

    public static JsonSchema Parse(string text, List<(string Name, string Text)> dependencies, bool normalizes)
    {
        JsonElement json = JsonText.Parse(text);
        return new JsonSchema(
            JsonText.Write(writer => JsonText.Copy(json, writer, normalizes)), JsonSchemaParser.Parse(json, dependencies));
    }

    private protected override ProblemList Compare(Schema writer, SchemaBudget budget) =>
        new JsonCompatibility(budget).Check(root, [((JsonSchema)writer).Root], new SchemaPath(null, "$"));

    private protected override void Decode(ReadOnlyMemory<byte> payload, Utf8JsonWriter into)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(payload, new JsonDocumentOptions { MaxDepth = Limits.SchemaDepthMax });
            document.WriteTo(into);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new SchemaException($"the payload is not valid JSON: {failure.Message}");
        }
    }
}
