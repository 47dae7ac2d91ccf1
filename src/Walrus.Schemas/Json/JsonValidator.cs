using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using static Walrus.Schemas.SchemaProblem;

namespace Walrus.Schemas;

/// <summary>Finds the first reason why a value does not satisfy a JSON schema. Throws at a keyword that it cannot evaluate.</summary>
internal sealed class JsonValidator(SchemaBudget budget)
{
    private readonly JsonPatterns _patterns = new(budget);

    /// <summary>On success, adds the positions of the members that the rules have evaluated to <paramref name="evaluated"/>.</summary>
    public SchemaProblem? Check(JsonRules rules, JsonElement value, SchemaPath path, HashSet<int>? evaluated = null) => budget.Descend(() =>
    {
        HashSet<int> own = [];
        SchemaProblem? problem = CheckAssertions(rules, value, path) ?? CheckSubschemas(rules, value, path, own) ?? value.ValueKind switch
        {
            JsonValueKind.Object => CheckObject(rules, value, path, own),
            JsonValueKind.Array => CheckArray(rules, value, path, own),
            _ => null,
        };
        if (problem is null)
        {
            evaluated?.UnionWith(own);
        }

        return problem;
    });

    private static bool HasFormat(string? format, string? text) => text is null || format switch
    {
        "date-time" => (JsonScalars.UnixNanoseconds(text, hasZone: true) ?? JsonScalars.UnixNanoseconds(text, hasZone: false)) is not null,
        "date" => JsonScalars.UnixNanoseconds($"{text}T00:00:00", hasZone: false) is not null,
        "uuid" or "guid" => Guid.TryParse(text, out _),
        _ => true,
    };

    private static string Describe(JsonBound bound)
    {
        string relation = bound.IsLower ? (bound.IsExclusive ? "more than" : "at least") : (bound.IsExclusive ? "less than" : "at most");
        return string.Create(CultureInfo.InvariantCulture, $"{relation} {bound.Value} ({bound.Keyword})");
    }

    private static SchemaException Unsupported(SchemaPath path, string keyword) =>
        new SchemaProblem(path, $"the value cannot be validated against {Excerpt(keyword)}").ToException();

    private SchemaProblem? CheckAssertions(JsonRules rules, JsonElement value, SchemaPath path)
    {
        if (rules.Kinds == JsonKinds.None)
        {
            return new SchemaProblem(path, "the schema does not allow this field");
        }

        budget.Spend(JsonMarshal.GetRawUtf8Value(value).Length / 128);
        JsonConstant actual = new(value);
        string? expected = rules switch
        {
            _ when !rules.Kinds.HasFlag(actual.Kind) =>
                rules.Kinds.ToString().ToLowerInvariant().Replace(",", " or", StringComparison.Ordinal),
            { Values: { } values } when !values.ContainsKey(actual.Text) => $"one of {string.Join(", ", values.Keys.Take(20))}",
            _ when rules.Bounds.Find(one => one.Kinds.HasFlag(actual.Kind) && !actual.IsWithin(one)) is { } bound => Describe(bound),
            { MultipleOf: { } divisor } when value.ValueKind == JsonValueKind.Number && actual.Number % divisor != 0 =>
                string.Create(CultureInfo.InvariantCulture, $"a multiple of {divisor}"),
            _ when !HasFormat(rules.Format, JsonText.AsString(value)) => $"the format {rules.Format}",
            _ => rules.Literals.FirstOrDefault(one => one.Kinds.HasFlag(actual.Kind) && !Satisfies(one.Text, value, path)).Text,
        };
        return expected is null ? null : Expected(path, expected, value);
    }

    private bool Satisfies(string literal, JsonElement value, SchemaPath path) => literal.Split(' ', 2) switch
    {
        ["pattern", var json] when JsonText.AsString(JsonElement.Parse(json)) is { } pattern => Matches(pattern, value.GetString()!, path),
        ["uniqueItems", _] => value.EnumerateArray().DistinctBy(static item => new JsonConstant(item).Text, StringComparer.Ordinal).Count()
            == value.GetArrayLength(),
        _ => throw Unsupported(path, literal),
    };

    private bool Matches(string pattern, string text, SchemaPath path) =>
        _patterns.Matches(pattern, text) ?? throw Unsupported(path, $"the pattern {pattern}");

    private SchemaProblem? CheckSubschemas(JsonRules rules, JsonElement value, SchemaPath path, HashSet<int> evaluated)
    {
        if (rules.Subschema("not") is { } forbidden && Check(forbidden, value, path) is null)
        {
            return new SchemaProblem(path, "the value matches the schema under 'not'");
        }

        return First(rules.All, Apply)
            ?? First(rules.Choices, CheckChoice)
            ?? (rules.Subschema("if") is { } condition ? Apply(rules.Subschema(Apply(condition) is null ? "then" : "else")) : null);

        SchemaProblem? Apply(JsonRules? other) => other is null ? null : Check(other, value, path, evaluated);

        SchemaProblem? CheckChoice(JsonRules[] alternatives)
        {
            SchemaProblem[] problems = [.. alternatives.Select(Apply).OfType<SchemaProblem>()];
            return (alternatives.Length - problems.Length) switch
            {
                0 when problems.MaxBy(static one => one.Path.Depth) is { } deepest && deepest.Path.Depth > path.Depth => deepest,
                0 => new(path, Excerpt($"no alternative matches: {string.Join("; ", problems.Take(5).Select(static one => one.Reason))}")),
                > 1 when alternatives == rules.OneOf => new(path, "the value matches more than one alternative of 'oneOf'"),
                _ => null,
            };
        }
    }

    private SchemaProblem? CheckObject(JsonRules rules, JsonElement value, SchemaPath path, HashSet<int> evaluated)
    {
        budget.Spend(value.GetPropertyCount() + rules.Required.Count);
        HashSet<string> names = [.. value.EnumerateObject().Select(static member => member.Name)];
        string? missing =
            rules.Required.FirstOrDefault(one => (one.If is null || names.Contains(one.If)) && !names.Contains(one.Name)).Name;
        if (missing is not null)
        {
            return new SchemaProblem(path.Then(missing), "the required field is missing");
        }

        return First(names, CheckDependent)
            ?? First(names, CheckName)
            ?? First(value.EnumerateObject().Index(), one => CheckMember(one.Index, one.Item.Name, one.Item.Value));

        SchemaProblem? CheckDependent(string name) =>
            rules.Subschema(JsonRules.DependentPrefix + name) is { } dependent ? Check(dependent, value, path, evaluated) : null;

        SchemaProblem? CheckName(string name) => rules.Subschema("propertyNames") is { } ofNames
            ? Check(ofNames, JsonElement.Parse(JsonText.Write(json => json.WriteStringValue(name))), path.Then(name))
            : null;

        SchemaProblem? CheckMember(int index, string name, JsonElement member)
        {
            IEnumerable<JsonRules> applicable = rules.PatternProperties.Where(one => Matches(one.Key, name, path))
                .Select(static one => one.Value)
                .Append(rules.Properties.GetValueOrDefault(name))
                .OfType<JsonRules>()
                .DefaultIfEmpty(rules.AdditionalProperties ?? (evaluated.Contains(index) ? null : rules.UnevaluatedProperties))
                .OfType<JsonRules>();
            return First(applicable, one =>
            {
                evaluated.Add(index);
                return Check(one, member, path.Then(name));
            });
        }
    }

    private SchemaProblem? CheckArray(JsonRules rules, JsonElement value, SchemaPath path, HashSet<int> evaluated)
    {
        budget.Spend(value.GetArrayLength());
        if (rules.Subschema("contains") is { } sought)
        {
            int[] found = [.. value.EnumerateArray().Index().Where(one => Check(sought, one.Item, path) is null).Select(one => one.Index)];
            if (found.Length < rules.MinContains || found.Length > rules.MaxContains)
            {
                return new SchemaProblem(path, $"too {(found.Length < rules.MinContains ? "few" : "many")} items match 'contains'");
            }

            evaluated.UnionWith(found);
        }

        foreach ((int index, JsonElement item) in value.EnumerateArray().Index())
        {
            JsonRules? fallback = evaluated.Contains(index) ? null : rules.UnevaluatedItems;
            if ((rules.PrefixItems.ElementAtOrDefault(index) ?? rules.Items ?? fallback) is { } applicable)
            {
                evaluated.Add(index);
                if (Check(applicable, item, path.Then(index)) is { } problem)
                {
                    return problem;
                }
            }
        }

        return null;
    }
}
