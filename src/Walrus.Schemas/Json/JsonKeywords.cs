using System.Globalization;
using System.Text.Json;

namespace Walrus.Schemas;

/// <summary>Validates the keywords of one schema object and converts them to <see cref="JsonRules"/>. Annotations are ignored.</summary>
internal sealed class JsonKeywords(
    JsonElement schema, JsonRules rules, Func<string> location, Func<string[], JsonRules> parseAt, SchemaBudget budget)
{
    /// <summary>The estimated memory of one item of a keyword's array, such as an <c>enum</c> value.</summary>
    private const int ItemBytes = 128;

    /// <summary>Fills <paramref name="rules"/>. <paramref name="parseAt"/> parses the subschema at a relative path.</summary>
    public static void Read(
        JsonElement schema, JsonRules rules, Func<string> location, Func<string[], JsonRules> parseAt, SchemaBudget budget)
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

        JsonKeywords keywords = new(schema, rules, location, parseAt, budget);
        foreach (JsonProperty keyword in schema.EnumerateObject())
        {
            keywords.ReadAssertion(keyword);
            keywords.ReadApplicator(keyword);
        }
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
                Dictionary<string, JsonConstant> values = new(StringComparer.Ordinal);
                foreach (JsonElement item in name == "const" ? [value] : ItemsOf(keyword))
                {
                    JsonConstant one = new(item);
                    if (rules.Values?.ContainsKey(one.Text) != false)
                    {
                        _ = values.TryAdd(one.Text, one);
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
            case "format":
                rules.Format = JsonText.AsString(value);
                break;
            case "default":
                rules.HasDefault = true;
                break;
            case "minContains" when value.ValueKind == JsonValueKind.Number:
                rules.MinContains = value.GetDouble();
                break;
            case "maxContains" when value.ValueKind == JsonValueKind.Number:
                rules.MaxContains = value.GetDouble();
                break;
            case "pattern" or "$dynamicRef" or "$recursiveRef":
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
            case "oneOf":
                rules.OneOf = ParseAll(keyword);
                rules.Choices.Add(rules.OneOf);
                break;
            case "anyOf":
                rules.Choices.Add(ParseAll(keyword));
                break;
            case "not" or "if" or "then" or "else":
                rules.Subschemas[name] = (JsonKinds.All, parseAt([name]));
                break;
            case "contains" or "propertyNames":
                rules.Subschemas[name] = (name == "contains" ? JsonKinds.Array : JsonKinds.Object, parseAt([name]));
                break;
            case "unevaluatedProperties":
                rules.UnevaluatedProperties = parseAt([name]);
                break;
            case "unevaluatedItems":
                rules.UnevaluatedItems = parseAt([name]);
                break;
            case "dependencies" or "dependentRequired" or "dependentSchemas":
                ReadDependencies(keyword);
                break;
        }
    }

    private void ReadDependencies(JsonProperty keyword)
    {
        foreach (JsonProperty member in MembersOf(keyword))
        {
            string property = member.Name;
            if (member.Value.ValueKind == JsonValueKind.Array)
            {
                budget.SpendOn(property, member.Value.GetArrayLength());
                rules.Required.UnionWith(NamesOf(member).Select(required => ((string?)property, required)));
            }
            else
            {
                rules.Subschemas[JsonRules.DependentPrefix + property] = (JsonKinds.Object, parseAt([keyword.Name, property]));
            }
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

    private JsonElement[] ItemsOf(JsonProperty keyword)
    {
        if (keyword.Value.ValueKind != JsonValueKind.Array)
        {
            throw Invalid(keyword.Name, "an array");
        }

        budget.Reserve((long)ItemBytes * keyword.Value.GetArrayLength());
        return [.. keyword.Value.EnumerateArray()];
    }

    private IEnumerable<string> NamesOf(JsonProperty keyword) =>
        ItemsOf(keyword).Select(item => JsonText.AsString(item) ?? throw Invalid(keyword.Name, "an array of strings"));

    private JsonElement.ObjectEnumerator MembersOf(JsonProperty keyword) =>
        keyword.Value.ValueKind == JsonValueKind.Object ? keyword.Value.EnumerateObject() : throw Invalid(keyword.Name, "an object");

    private SchemaException Invalid(string keyword, string expected) => new($"{location()}: \"{keyword}\" must be {expected}");
}
