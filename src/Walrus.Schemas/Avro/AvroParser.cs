using System.Text.Json;
using static Walrus.Schemas.SchemaException;

namespace Walrus.Schemas;

/// <summary>
/// Parses an Avro schema and writes its canonical text in the same pass. Attributes are written in the same order as by Avro's Java
/// library, so that clients get the same text as from Confluent's registry.
/// </summary>
internal sealed class AvroParser(
    Dictionary<string, AvroType> named, AvroDefaults defaults, Utf8JsonWriter into, bool sorts, SchemaBudget budget)
{
    /// <summary>The estimated memory of a type, together with the field that holds it.</summary>
    private const int TypeBytes = 384;

    private readonly HashSet<string> _defined = new(StringComparer.Ordinal);

    /// <summary>Parses a type within the namespace <paramref name="space"/>.</summary>
    public AvroType Parse(JsonElement json, string space)
    {
        budget.Reserve(TypeBytes);
        if (json.ValueKind == JsonValueKind.Array)
        {
            return ParseUnion(json, space);
        }

        string name = (json.ValueKind == JsonValueKind.Object ? json.Find("type") : json).AsString()
            ?? throw new SchemaException($"{Excerpt(json)} is not a type: use a name, an array, or an object whose \"type\" is a name");
        if (json.ValueKind == JsonValueKind.String || (json.GetPropertyCount() == 1 && PrimitiveOf(name) is not null))
        {
            return ParseName(name, space);
        }

        AvroKind? kind = name switch
        {
            "record" or "error" => AvroKind.Record,
            "enum" => AvroKind.Enum,
            "fixed" => AvroKind.Fixed,
            "array" => AvroKind.Array,
            "map" => AvroKind.Map,
            _ => PrimitiveOf(name),
        };
        if (kind is null)
        {
            return ParseName(name, space);
        }

        into.WriteStartObject();
        into.WriteString("type", name);
        AvroType type = kind is AvroKind.Record or AvroKind.Enum or AvroKind.Fixed
            ? ParseNamed(json, kind.Value, space)
            : ParseUnnamed(json, kind.Value, space);
        type.Json = json;
        type.LogicalType = json.Find("logicalType").AsString();
        type.Scale = IntegerOf(json.Find("scale")) ?? 0;
        into.WriteEndObject();
        return type;
    }

    private static AvroKind? PrimitiveOf(string name) => name switch
    {
        "null" => AvroKind.Null,
        "boolean" => AvroKind.Boolean,
        "int" => AvroKind.Int,
        "long" => AvroKind.Long,
        "float" => AvroKind.Float,
        "double" => AvroKind.Double,
        "bytes" => AvroKind.Bytes,
        "string" => AvroKind.String,
        _ => null,
    };

    private static string Excerpt(JsonElement json) => json.GetRawText() is { Length: > 60 } text ? text[..60] + "…" : json.GetRawText();

    private static int? IntegerOf(JsonElement? json) =>
        json is { ValueKind: JsonValueKind.Number } number && number.TryGetInt32(out int value) ? value : null;

    private static string Qualify(string name, string space) =>
        name.Contains('.') || space.Length == 0 ? name.TrimStart('.') : $"{space}.{name}";

    private static string CheckName(string? name, string owner) =>
        name is [var first, ..] && !char.IsDigit(first) && name.All(static one => char.IsLetterOrDigit(one) || one == '_')
            ? name
            : throw new SchemaException($"{owner} has the invalid name '{name}': use letters, digits and _, and no digit at the start");

    private static string[] StringsOf(JsonElement parent, string attribute, string owner) => parent.Find(attribute) switch
    {
        null => [],
        { ValueKind: JsonValueKind.Array } array when array.EnumerateArray().All(static item => item.ValueKind == JsonValueKind.String) =>
            [.. array.EnumerateArray().Select(static item => item.GetString()!)],
        _ => throw new SchemaException($"\"{attribute}\" of {owner} must be an array of strings"),
    };

    /// <summary>Accounts for a full name, which can be much longer than its spelling, and for its copies in the identity.</summary>
    private string Reserve(string fullName)
    {
        budget.Reserve(32 + (8L * fullName.Length));
        return fullName;
    }

    private AvroType ParseName(string name, string space)
    {
        AvroType type = PrimitiveOf(name) is { } kind ? new AvroType(kind)
            : named.GetValueOrDefault(Qualify(name, space)) ?? named.GetValueOrDefault(name)
                ?? throw new SchemaException($"the type '{name}' is not defined: define it before its first use, or add a reference");
        Reserve(type.Name);
        into.WriteStringValue(type.Name.Length == 0 ? name : type.Namespace == space ? type.ShortName : Unambiguous(type.Name));
        return type;

        // Prefix a name without a namespace with a dot if the enclosing namespace has a type of the same name. Otherwise the name would
        // resolve to that type.
        string Unambiguous(string full) => !full.Contains('.') && named.ContainsKey(Qualify(full, space)) ? "." + full : full;
    }

    private AvroType ParseUnion(JsonElement json, string space)
    {
        into.WriteStartArray();
        AvroType[] branches = [.. json.EnumerateArray().Select(branch => Parse(branch, space))];
        into.WriteEndArray();
        HashSet<(AvroKind, string)> seen = [];
        foreach (AvroType branch in branches)
        {
            Require(branch.Kind != AvroKind.Union, "a union directly contains another union");
            Require(seen.Add((branch.Kind, branch.Name)), $"a union contains {branch} twice");
        }

        return new AvroType(AvroKind.Union) { Members = branches };
    }

    private AvroType ParseUnnamed(JsonElement json, AvroKind kind, string space)
    {
        AvroType type = new(kind);
        string attribute = kind switch { AvroKind.Array => "items", AvroKind.Map => "values", _ => "type" };
        if (kind is AvroKind.Array or AvroKind.Map)
        {
            into.WritePropertyName(attribute);
            type.Members = [Parse(json.Find(attribute) ?? throw new SchemaException($"a type \"{type}\" lacks \"{attribute}\""), space)];
        }

        CopyOthers(json, "type", attribute);
        return type;
    }

    private AvroType ParseNamed(JsonElement json, AvroKind kind, string enclosing)
    {
        string name = Qualify(json.Find("name").AsString() ?? "", json.Find("namespace").AsString() ?? enclosing);
        AvroType type = new(kind) { Name = Reserve(name) };
        string space = type.Namespace;
        into.WriteString("name", CheckName(type.ShortName, $"a type \"{json.Find("type")}\""));
        Require(PrimitiveOf(name) is null, $"'{name}' is the name of a primitive type and cannot be redefined");
        Require(name.Length <= SchemaLimits.SubjectBytesMax, $"the name of a type exceeds {SchemaLimits.SubjectBytesMax} characters");
        Require(_defined.Add(name), $"the type '{name}' is defined twice");
        type.Aliases = [.. StringsOf(json, "aliases", name).Select(alias => Reserve(Qualify(alias, space)))];
        named[name] = type;
        if (space != enclosing)
        {
            into.WriteString("namespace", space);
        }

        Copy(json, "doc");
        string body = kind switch { AvroKind.Record => "fields", AvroKind.Enum => "symbols", _ => "size" };
        JsonElement content = json.Find(body) ?? throw new SchemaException($"the type '{name}' lacks \"{body}\"");
        if (kind == AvroKind.Record)
        {
            ParseFields(content, type, space);
        }
        else
        {
            ReadSizeOrSymbols(json, type);
            Copy(json, body);
        }

        Copy(json, "default");
        CopyOthers(json, "type", "name", "namespace", "doc", body, "default", "aliases");
        Copy(json, "aliases");
        return type;
    }

    private void ReadSizeOrSymbols(JsonElement json, AvroType type)
    {
        if (type.Kind == AvroKind.Fixed)
        {
            type.Size = IntegerOf(json.Find("size")) ?? -1;
            Require(type.Size >= 0, $"\"size\" of {type} must be a whole number, 0 or greater");
            return;
        }

        foreach (string symbol in StringsOf(json, "symbols", type.Name))
        {
            Require(type.Symbols.TryAdd(CheckName(symbol, "a symbol"), true), $"the symbol '{symbol}' occurs twice in an enum");
        }

        type.HasDefaultSymbol = json.Find("default").AsString() is not null;
        defaults.Add(type, field: null, type, type.HasDefaultSymbol ? json.Find("default") : null);
    }

    private void ParseFields(JsonElement fields, AvroType record, string space)
    {
        Require(fields.ValueKind == JsonValueKind.Array, $"\"fields\" of {record} must be an array");
        string owner = $"a field of {record}";
        into.WriteStartArray("fields");
        foreach (JsonElement json in fields.EnumerateArray())
        {
            string name = CheckName(json.Find("name").AsString(), owner);
            into.WriteStartObject();
            into.WriteString("name", name);
            into.WritePropertyName("type");
            AvroType type = Parse(json.Find("type") ?? throw new SchemaException($"the field {record}.{name} lacks \"type\""), space);
            AvroField field = new(name, type, StringsOf(json, "aliases", owner), json.Find("default") is not null, json);
            if (!record.Fields.TryAdd(name, field))
            {
                throw new SchemaException($"the field {record}.{name} is defined twice");
            }

            defaults.Add(record, name, type, json.Find("default"));
            Copy(json, "doc", "default", "order", "aliases");
            CopyOthers(json, "name", "type", "doc", "default", "order", "aliases");
            into.WriteEndObject();
        }

        into.WriteEndArray();
    }

    private void Copy(JsonElement json, params ReadOnlySpan<string> attributes)
    {
        foreach (string attribute in attributes)
        {
            if (json.Find(attribute) is { } value)
            {
                into.WritePropertyName(attribute);
                JsonText.Copy(value, into, sorts);
            }
        }
    }

    private void CopyOthers(JsonElement json, params string[] written) =>
        JsonText.CopyProperties(json.EnumerateObject().Where(item => !written.Contains(item.Name, StringComparer.Ordinal)), into, sorts);
}
