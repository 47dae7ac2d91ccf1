using System.Globalization;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>Parses a JSON schema and the schemas that it references, and resolves every <c>$ref</c> within those documents.</summary>
internal sealed class JsonSchemaParser
{
    /// <summary>A placeholder base URI against which relative schema names are resolved. Nothing is ever loaded from a URI.</summary>
    private static readonly Uri Origin = new("registry://schemas/");

    /// <summary>
    /// The schemas that a <c>$ref</c> can target, by URI. Each URI comes from a registry reference's name, an <c>$id</c> or an
    /// <c>$anchor</c>.
    /// </summary>
    private readonly Dictionary<string, Location> _resources = new(StringComparer.Ordinal);
    private readonly Dictionary<(Location Parent, string Key), Location> _children = [];
    private readonly Queue<(Location From, string Target)> _references = [];
    private readonly SchemaBudget _budget = new();

    public static JsonRules Parse(JsonElement json, List<(string Name, string Text)> dependencies)
    {
        JsonSchemaParser parser = new();
        foreach ((string name, string text) in dependencies)
        {
            parser.AddDocument(JsonText.Parse(text), Resolve(Origin, name));
        }

        JsonRules root = parser.AddDocument(json, Origin);
        while (parser._references.TryDequeue(out (Location From, string Target) reference))
        {
            reference.From.Rules!.All.Add(parser.Parse(parser.Find(reference.From, reference.Target)));
        }

        return root;
    }

    private static Uri Resolve(Uri parent, string name) => Uri.TryCreate(parent, name, out Uri? uri)
        ? uri
        : throw new SchemaException($"'{name}' is not a valid URI reference");

    private static string DocumentOf(Uri uri) => uri.AbsoluteUri.Split('#')[0];

    private JsonRules AddDocument(JsonElement json, Uri uri) => Parse(_resources[DocumentOf(uri)] = new Location(null, "#", json, uri));

    private JsonRules Parse(Location at)
    {
        if (at.Rules is null)
        {
            at.Rules = new JsonRules();
            Identify(at);
            JsonKeywords.Read(at.Json, at.Rules, at.ToString, keys => Parse(keys.Aggregate(at, (parent, key) => Child(parent, key)!)));
            if (at.Json.Find("$ref").AsString() is { } target)
            {
                _references.Enqueue((at, target));
            }
        }

        return at.Rules;
    }

    private void Identify(Location at)
    {
        if ((at.Json.Find("$id") ?? at.Json.Find("id")).AsString() is { } id && Uri.TryCreate(at.Base, id, out Uri? uri))
        {
            _ = _resources.TryAdd(uri.AbsoluteUri.TrimEnd('#'), at);
            at.Base = uri;
        }

        if ((at.Json.Find("$anchor") ?? at.Json.Find("$dynamicAnchor")).AsString() is { } anchor)
        {
            _ = _resources.TryAdd($"{DocumentOf(at.Base)}#{anchor}", at);
        }
    }

    private Location? Child(Location parent, string key)
    {
        if (!parent.IsIndexed)
        {
            parent.IsIndexed = true;
            IEnumerable<(string Key, JsonElement Json)> children = parent.Json.ValueKind switch
            {
                JsonValueKind.Object => parent.Json.EnumerateObject().Select(static item => (item.Name, item.Value)),
                JsonValueKind.Array =>
                    parent.Json.EnumerateArray().Select(static (item, index) => (index.ToString(CultureInfo.InvariantCulture), item)),
                _ => [],
            };
            foreach ((string name, JsonElement json) in children)
            {
                _budget.Spend();
                _children[(parent, name)] = new Location(parent, name, json, parent.Base);
            }
        }

        return _children.GetValueOrDefault((parent, key));
    }

    /// <summary>
    /// Finds the target of a <c>$ref</c>. A schema listed in the registry references is found by its name there, even if an <c>$id</c> has
    /// changed the base URI.
    /// </summary>
    private Location Find(Location from, string target)
    {
        string[] parts = target.Split('#', 2);
        string fragment = Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? "");
        string anchor = fragment is "" or ['/', ..] ? "" : "#" + fragment;
        Location? found = parts[0].Length == 0
            ? _resources.GetValueOrDefault(DocumentOf(from.Base) + anchor)
            : _resources.GetValueOrDefault(DocumentOf(Resolve(from.Base, parts[0])) + anchor)
                ?? _resources.GetValueOrDefault(DocumentOf(Resolve(Origin, parts[0])) + anchor);
        foreach (string key in fragment.Split('/').Skip(1))
        {
            found = found is null
                ? null : Child(found, key.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal));
        }

        return found ?? throw new SchemaException(
            $"{from}: the $ref '{target}' does not resolve; register its schema, and add a reference with that name");
    }

    /// <summary>A JSON value in a schema document, with its path and base URI.</summary>
    private sealed class Location(Location? parent, string key, JsonElement json, Uri uri)
    {
        public JsonElement Json => json;

        public Uri Base { get; set; } = uri;

        public JsonRules? Rules { get; set; }

        public bool IsIndexed { get; set; }

        public override string ToString() => parent is null ? key : $"{parent}/{key}";
    }
}
