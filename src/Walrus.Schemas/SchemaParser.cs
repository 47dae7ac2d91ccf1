using System.Diagnostics.CodeAnalysis;

namespace Walrus.Schemas;

/// <summary>
/// Parses schemas. References are resolved only from the given <see cref="SchemaSource"/>, never from disk or the network.
/// </summary>
public static class SchemaParser
{
    /// <summary>
    /// Parses a schema. On failure, returns false and sets <paramref name="problem"/>. If <paramref name="normalizes"/> is true, schemas
    /// that differ only in the order of attributes get the same canonical text.
    /// </summary>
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
