using System.Text.Json;

namespace Walrus.Schemas;

internal sealed class AvroSchema : Schema
{
    private readonly AvroType _root;

    private AvroSchema(string text, AvroType root, string? defect)
        : base(text) => (_root, Defect) = (root, defect);

    public static AvroSchema Parse(string text, List<(string Name, string Text)> dependencies, bool normalizes)
    {
        Dictionary<string, AvroType> named = new(StringComparer.Ordinal);
        foreach ((_, string referenced) in dependencies)
        {
            _ = Parse(referenced, named, normalizes: false);
        }

        return Parse(text, named, normalizes);
    }

    private protected override ProblemList Compare(Schema writer, SchemaBudget budget) =>
        new AvroCompatibility(budget).Check(_root, ((AvroSchema)writer)._root, new SchemaPath(null, _root.ToString()));

    private protected override void Decode(ReadOnlyMemory<byte> payload, Utf8JsonWriter into)
    {
        PayloadReader from = new(payload);
        new AvroDecoder(from, into).Decode(_root);
        SchemaException.Require(from.Rest.IsEmpty, "the payload has trailing bytes after the value");
    }

    private static AvroSchema Parse(string text, Dictionary<string, AvroType> named, bool normalizes)
    {
        AvroType? root = null;
        AvroDefaults defaults = new();
        string canonical =
            JsonText.Write(writer => root = new AvroParser(named, defaults, writer, normalizes).Parse(JsonText.Parse(text), space: ""));
        return new AvroSchema(canonical, root!, defaults.FindDefect());
    }
}
