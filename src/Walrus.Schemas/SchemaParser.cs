using System.Diagnostics.CodeAnalysis;

namespace Walrus.Schemas;

/// <summary>Parses schemas. References are resolved only from the source, never from a disk or the network.</summary>
public static class SchemaParser
{
    /// <summary>Parses a schema. With <paramref name="normalizes"/>, its canonical text also ignores the order of attributes.</summary>
    public static bool TryParse(
        SchemaSource source, bool normalizes, [NotNullWhen(true)] out Schema? schema, [NotNullWhen(false)] out string? problem)
    {
        try
        {
            string text = source.Text.TrimStart('\uFEFF');
            SchemaException.Require(!string.IsNullOrWhiteSpace(text), "the schema is empty");
            schema = source.Type switch
            {
                SchemaType.Avro => AvroSchema.Parse(text, source.Dependencies(), normalizes),
                SchemaType.Protobuf => ProtobufSchema.Parse(text, source.Dependencies(), normalizes),
                _ => JsonSchema.Parse(text, source.Dependencies(), normalizes),
            };
            problem = null;
            return true;
        }
        catch (SchemaException failure)
        {
            (schema, problem) = (null, failure.Message);
            return false;
        }
    }
}
