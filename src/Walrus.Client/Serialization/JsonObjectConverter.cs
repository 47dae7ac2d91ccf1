using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Walrus.Client;

/// <summary>Writes a member that is declared as <see cref="object"/> only if it holds JSON, because a handler gets it as JSON.</summary>
internal sealed class JsonObjectConverter : JsonConverter<object>
{
    public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        options.UnknownTypeHandling == JsonUnknownTypeHandling.JsonNode ? JsonNode.Parse(ref reader) : JsonElement.ParseValue(ref reader);

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
    {
        switch (value)
        {
            case JsonElement element:
                element.WriteTo(writer);
                break;
            case JsonNode node:
                node.WriteTo(writer, options);
                break;
            default:
                throw new InvalidOperationException(
                    $"A {value.GetType().Name} that is declared as object would arrive as a JsonElement. Declare it with its type, or "
                        + "convert it with JsonSerializer.SerializeToElement.");
        }
    }
}
