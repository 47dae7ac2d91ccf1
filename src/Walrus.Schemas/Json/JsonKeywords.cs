using System.Globalization;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>Validates the keywords of one schema object and converts them to <see cref="JsonRules"/>. Annotations are ignored.</summary>
internal sealed class JsonKeywords(JsonElement schema, JsonRules rules, Func<string> location, Func<string[], JsonRules> parseAt)
{
    /// <summary>Fills <paramref name="rules"/>. <paramref name="parseAt"/> parses the subschema at a relative path.</summary>
    public static void Read(JsonElement schema, JsonRules rules, Func<string> location, Func<string[], JsonRules> parseAt)
    {
        if (schema.ValueKind is JsonValueKind.True or JsonValueKind.False)
        {
            rules.Kinds = schema.GetBoolean() ? JsonKinds.All : JsonKinds.None;
            return;
        }

        if (schema.ValueKind != JsonValueKind.Object)
        {
            throw new SchemaException($"{location()}: a schema must be an object, true or false");
        }

        JsonKeywords keywords = new(schema, rules, location, parseAt);
        foreach (JsonProperty keyword in schema.EnumerateObject())
        {
            keywords.ReadAssertion(keyword);
            keywords.ReadApplicator(keyword);
        }
    }

    /// <summary>
    /// Builds the rules of a schema that describes one <c>enum</c> value, so that the value can be checked like any other writer schema.
    /// </summary>
    private static JsonRules Describe(JsonElement value)
    {
        decimal? exact = value.ValueKind == JsonValueKind.Number && value.TryGetDecimal(out decimal number) ? number : null;
        (JsonKinds kind, string measure, double size) = value.ValueKind switch
        {
            JsonValueKind.Number =>
                (double.IsInteger(value.GetDouble()) ? JsonKinds.Integer : JsonKinds.Fraction, "imum", value.GetDouble()),
            JsonValueKind.String => (JsonKinds.String, "Length", value.GetString()!.EnumerateRunes().Count()),
            JsonValueKind.Array => (JsonKinds.Array, "Items", value.GetArrayLength()),
            JsonValueKind.Object => (JsonKinds.Object, "Properties", value.GetPropertyCount()),
            _ => (value.ValueKind == JsonValueKind.Null ? JsonKinds.Null : JsonKinds.Boolean, "", 0),
        };
        return new JsonRules
        {
            Kinds = kind,
            Value = exact?.ToString("G29", CultureInfo.InvariantCulture) ?? JsonText.Write(into => JsonText.Copy(value, into, sorts: true)),
            Bounds = { new JsonBound("min" + measure, kind, size), new JsonBound("max" + measure, kind, size) },
            MultipleOf = exact,
        };
    }

    private void ReadAssertion(JsonProperty keyword)
    {
        (string name, JsonElement value) = (keyword.Name, keyword.Value);
        switch (name)
        {
            case "type":
                rules.Kinds = (value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : new[] { value })
                    .Aggregate(JsonKinds.None, (kinds, type) => kinds | KindsOf(type));
                break;
            case "enum" or "const":
                Dictionary<string, JsonRules> values = new(StringComparer.Ordinal);
                foreach (JsonRules one in (name == "const" ? [value] : ItemsOf(keyword)).Select(Describe))
                {
                    if (rules.Values?.ContainsKey(one.Value!) != false)
                    {
                        _ = values.TryAdd(one.Value!, one);
                    }
                }

                rules.Values = values;
                break;
            case "minimum" or "maximum":
                bool isExclusive = schema.Find("exclusiveM" + name[1..]) is { ValueKind: JsonValueKind.True }; // A boolean in draft 4.
                rules.Bounds.Add(new JsonBound(name, JsonKinds.Number, NumberOf(keyword), isExclusive));
                break;
            case "exclusiveMinimum" or "exclusiveMaximum" when value.ValueKind is not (JsonValueKind.True or JsonValueKind.False):
                rules.Bounds.Add(new JsonBound("m" + name["exclusiveM".Length..], JsonKinds.Number, NumberOf(keyword), IsExclusive: true));
                break;
            case "minLength" or "maxLength" or "minItems" or "maxItems" or "minProperties" or "maxProperties":
                JsonKinds kinds = name[3] switch { 'L' => JsonKinds.String, 'I' => JsonKinds.Array, _ => JsonKinds.Object };
                rules.Bounds.Add(new JsonBound(name, kinds, NumberOf(keyword)));
                break;
            case "multipleOf":
                rules.MultipleOf = NumberOf(keyword) > 0 && value.TryGetDecimal(out decimal divisor) && divisor > 0
                    ? divisor
                    : throw Invalid(name, "a number greater than 0");
                break;
            case "required" when value.ValueKind is not (JsonValueKind.True or JsonValueKind.False): // Skip draft 3's boolean form.
                rules.Required.UnionWith(NamesOf(keyword).Select(static required => ((string?)null, required)));
                break;
            case "default":
                rules.HasDefault = true;
                break;
            case "pattern" or "minContains" or "maxContains" or "$dynamicRef" or "$recursiveRef":
            case "uniqueItems" when value.ValueKind == JsonValueKind.True:
                JsonKinds applies = name == "pattern" ? JsonKinds.String : name[0] == '$' ? JsonKinds.All : JsonKinds.Array;
                _ = rules.Literals.Add((applies, $"{name} {JsonText.Write(value.WriteTo)}"));
                break;
        }
    }

    private void ReadApplicator(JsonProperty keyword)
    {
        string name = keyword.Name;
        switch (name)
        {
            case "properties" or "patternProperties" or "definitions" or "$defs":
                Dictionary<string, JsonRules>? into =
                    name == "properties" ? rules.Properties : name == "patternProperties" ? rules.PatternProperties : null;
                foreach (JsonProperty member in MembersOf(keyword))
                {
                    JsonRules parsed = parseAt([name, member.Name]);
                    into?.Add(member.Name, parsed);
                }

                break;
            case "additionalProperties":
                rules.AdditionalProperties = parseAt([name]);
                break;
            case "prefixItems":
            case "items" when keyword.Value.ValueKind == JsonValueKind.Array:
                rules.PrefixItems.AddRange(ParseAll(keyword));
                break;
            case "items":
            case "additionalItems" when schema.Find("items") is { ValueKind: JsonValueKind.Array }:
                rules.Items = parseAt([name]);
                break;
            case "allOf":
                rules.All.AddRange(ParseAll(keyword));
                break;
            case "anyOf" or "oneOf":
                rules.Choices.Add(ParseAll(keyword));
                break;
            case "not" or "if" or "then" or "else":
                rules.Subschemas[name] = (JsonKinds.All, parseAt([name]));
                break;
            case "contains" or "unevaluatedItems" or "propertyNames" or "unevaluatedProperties":
                rules.Subschemas[name] = (name is "contains" or "unevaluatedItems" ? JsonKinds.Array : JsonKinds.Object, parseAt([name]));
                break;
            case "dependencies" or "dependentRequired" or "dependentSchemas":
                foreach (JsonProperty member in MembersOf(keyword))
                {
                    if (member.Value.ValueKind == JsonValueKind.Array)
                    {
                        rules.Required.UnionWith(NamesOf(member).Select(required => ((string?)member.Name, required)));
                    }
                    else
                    {
                        rules.Subschemas[$"dependentSchemas.{member.Name}"] = (JsonKinds.Object, parseAt([name, member.Name]));
                    }
                }

                break;
        }
    }

    private JsonKinds KindsOf(JsonElement? type) => type.AsString() switch
    {
        "object" => JsonKinds.Object,
        "array" => JsonKinds.Array,
        "string" => JsonKinds.String,
        "number" => JsonKinds.Number,
        "integer" => JsonKinds.Integer,
        "boolean" => JsonKinds.Boolean,
        "null" => JsonKinds.Null,
        _ => throw Invalid("type", "object, array, string, number, integer, boolean or null"),
    };

    private JsonRules[] ParseAll(JsonProperty keyword) =>
        [.. ItemsOf(keyword).Select((_, index) => parseAt([keyword.Name, index.ToString(CultureInfo.InvariantCulture)]))];

    private double NumberOf(JsonProperty keyword) =>
        keyword.Value.ValueKind == JsonValueKind.Number ? keyword.Value.GetDouble() : throw Invalid(keyword.Name, "a number");

    private JsonElement[] ItemsOf(JsonProperty keyword) =>
        keyword.Value.ValueKind == JsonValueKind.Array ? [.. keyword.Value.EnumerateArray()] : throw Invalid(keyword.Name, "an array");

    private IEnumerable<string> NamesOf(JsonProperty keyword) =>
        ItemsOf(keyword).Select(item => JsonText.AsString(item) ?? throw Invalid(keyword.Name, "an array of strings"));

    private JsonElement.ObjectEnumerator MembersOf(JsonProperty keyword) =>
        keyword.Value.ValueKind == JsonValueKind.Object ? keyword.Value.EnumerateObject() : throw Invalid(keyword.Name, "an object");

    private SchemaException Invalid(string keyword, string expected) => new($"{location()}: \"{keyword}\" must be {expected}");
}
