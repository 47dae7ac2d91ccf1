namespace Walrus.Schemas;

/// <summary>
/// The unparsed text of a schema, with the schemas that it references. Each reference is keyed by the name that the text uses for it.
/// </summary>
public sealed class SchemaSource(SchemaType type, string text, IReadOnlyList<KeyValuePair<string, SchemaSource>>? references = null)
{
    /// <summary>Maximum number of schemas that one schema references, directly or indirectly.</summary>
    private const int DependenciesMax = 1_000;

    /// <summary>The format.</summary>
    public SchemaType Type => type;

    /// <summary>The text. For Protobuf, a base64 <c>FileDescriptorProto</c> is accepted too.</summary>
    public string Text => text;

    /// <summary>The direct references.</summary>
    public IReadOnlyList<KeyValuePair<string, SchemaSource>> References => references ?? [];

    /// <summary>Returns the direct and indirect references in dependency order: each schema comes after those that it references.</summary>
    internal List<(string Name, string Text)> Dependencies()
    {
        List<(string Name, string Text)> ordered = [];
        HashSet<(string, SchemaSource)> seen = [];
        Visit(this, depth: 0);
        return ordered;

        void Visit(SchemaSource source, int depth)
        {
            foreach ((string name, SchemaSource referenced) in source.References.Where(item => seen.Add((item.Key, item.Value))))
            {
                SchemaException.Require(referenced.Type == type, $"the reference '{name}' is a schema of another type");
                SchemaException.Require(
                    depth < SchemaLimits.DepthMax && seen.Count <= DependenciesMax,
                    $"the schema depends on more than {DependenciesMax} schemas, or {SchemaLimits.DepthMax} levels of them");
                Visit(referenced, depth + 1);
                ordered.Add((name, referenced.Text));
            }
        }
    }
}
