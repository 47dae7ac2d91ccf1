using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Walrus.Schemas;

/// <summary>Parses a JSON schema and the schemas that it references, and resolves every <c>$ref</c> within those documents.</summary>
internal sealed partial class JsonSchemaParser(SchemaBudget budget)
{
    // The estimated memory of the parser's objects.
    private const int LocationBytes = 160;
    private const int BytesPerUriChar = 4;

    /// <summary>A placeholder base URI against which relative schema names are resolved. Nothing is ever loaded from a URI.</summary>
    private static readonly Uri Origin = new("registry://schemas/");

    /// <summary>
    /// The schemas that a <c>$ref</c> can target, by URI. Each URI comes from a registry reference's name, an <c>$id</c> or an
    /// <c>$anchor</c>.
    /// </summary>
    private readonly Dictionary<string, Location> _resources = new(StringComparer.Ordinal);
    private readonly Dictionary<(Location Parent, string Key), Location> _children = [];
    private readonly Queue<(Location From, string Target)> _references = [];

    [GeneratedRegex(
        @"^https?://json-schema\.org/(?<name>(draft-0[3467]/|draft/(2019-09|2020-12)/)?((hyper-)?schema|meta/[a-z-]+))(#(?<part>.*))?$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex MetaSchemaUri { get; }

    public static JsonRules Parse(JsonElement json, List<(string Name, string Text)> dependencies, SchemaBudget budget)
    {
        JsonSchemaParser parser = new(budget);
        foreach ((string name, string text) in dependencies)
        {
            parser.AddDocument(JsonText.Parse(text), parser.Resolve(Origin, name));
        }

        JsonRules root = parser.AddDocument(json, Origin);
        while (parser._references.TryDequeue(out (Location From, string Target) reference))
        {
            reference.From.Rules!.All.Add(parser.ParseTarget(reference.From, reference.Target));
        }

        return root;
    }

    private Uri Resolve(Uri parent, string name) =>
        TryResolve(parent, name) ?? throw new SchemaException($"'{name}' is not a valid URI reference");

    private Uri? TryResolve(Uri parent, string name)
    {
        ReserveCopyOf(parent);
        try
        {
            return Uri.TryCreate(parent, name, out Uri? uri) ? uri : null;
        }
        catch (IndexOutOfRangeException)
        {
            return null; // .NET throws this for a file URI whose host is a bidirectional control character.
        }
    }

    private string DocumentOf(Uri uri)
    {
        ReserveCopyOf(uri);
        return uri.AbsoluteUri.Split('#')[0];
    }

    /// <summary>A base URI occurs once in the text, but is copied for each identifier and reference below it.</summary>
    private void ReserveCopyOf(Uri uri) => budget.Reserve((long)BytesPerUriChar * uri.AbsoluteUri.Length);

    private JsonRules ParseTarget(Location from, string target)
    {
        if (Find(from, target) is { } found)
        {
            return Parse(found);
        }

        if (MetaSchemaUri.Match(target) is not { Success: true } standard)
        {
            throw new SchemaException(
                $"{from}: the $ref '{target}' does not resolve; register its schema, and add a reference with that name");
        }

        // Validators have the standard meta-schemas built in. They never change, so comparing their names is enough.
        budget.Reserve(JsonRules.Bytes);
        string part = standard.Groups["part"].Value;
        return new JsonRules
        {
            Kinds = part.Length == 0 ? JsonKinds.Object | JsonKinds.Boolean : JsonKinds.All,
            Literals = { (JsonKinds.All, $"$ref json-schema.org/{standard.Groups["name"].Value}#{part}") },
        };
    }

    private JsonRules AddDocument(JsonElement json, Uri uri) => Parse(_resources[DocumentOf(uri)] = new Location(null, "#", json, uri));

    private JsonRules Parse(Location at)
    {
        if (at.Rules is null)
        {
            budget.Reserve(JsonRules.Bytes);
            at.Rules = new JsonRules();
            Identify(at);
            JsonKeywords.Read(at.Json, at.Rules, at.ToString, ParseChild, budget);
            if (at.Json.Find("$ref").AsString() is { } target)
            {
                _references.Enqueue((at, target));
            }
        }

        return at.Rules;

        JsonRules ParseChild(string[] keys) => budget.Descend(() => Parse(keys.Aggregate(at, (parent, key) => Child(parent, key)!)));
    }

    private void Identify(Location at)
    {
        if ((at.Json.Find("$id") ?? at.Json.Find("id")).AsString() is { } id && TryResolve(at.Base, id) is { } uri)
        {
            _ = _resources.TryAdd(uri.AbsoluteUri.TrimEnd('#'), at);
            at.HasOwnBase = uri != at.Base; // Equality ignores the fragment.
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
                budget.Reserve(LocationBytes);
                _children[(parent, name)] = new Location(parent, name, json, parent.Base);
            }
        }

        return _children.GetValueOrDefault((parent, key));
    }

    /// <summary>
    /// Finds the target of a <c>$ref</c>. A schema listed in the registry references is found by its name there, even if an <c>$id</c> has
    /// changed the base URI.
    /// </summary>
    private Location? Find(Location from, string target)
    {
        string[] parts = target.Split('#', 2);
        string fragment = Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? "");
        string anchor = fragment is "" or ['/', ..] ? "" : "#" + fragment;

        // A pointer stays in its own document, even if a copied $id gives another document the same URI.
        if (parts[0].Length == 0 && anchor.Length == 0 && Follow(from.Resource, fragment) is { } local)
        {
            return local;
        }

        Location? found = parts[0].Length == 0
            ? _resources.GetValueOrDefault(DocumentOf(from.Base) + anchor)
            : _resources.GetValueOrDefault(DocumentOf(Resolve(from.Base, parts[0])) + anchor)
                ?? _resources.GetValueOrDefault(DocumentOf(Resolve(Origin, parts[0])) + anchor);
        return Follow(found, fragment);
    }

    private Location? Follow(Location? found, string pointer)
    {
        foreach (string key in pointer.Split('/').Skip(1))
        {
            found = found is null
                ? null : Child(found, key.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal));
        }

        return found;
    }

    /// <summary>A JSON value in a schema document, with its path and base URI.</summary>
    private sealed class Location(Location? parent, string key, JsonElement json, Uri uri)
    {
        public JsonElement Json => json;

        public Uri Base { get; set; } = uri;

        public bool HasOwnBase { get; set; }

        /// <summary>The schema that <c>#</c> refers to.</summary>
        public Location Resource => parent is null || HasOwnBase ? this : parent.Resource;

        public JsonRules? Rules { get; set; }

        public bool IsIndexed { get; set; }

        public override string ToString() => parent is null ? key : $"{parent}/{SchemaProblem.Excerpt(key)}";
    }
}
