using System.Globalization;

namespace Walrus.Schemas;

/// <summary>
/// Checks that a reader schema accepts every value that a writer schema allows. The writer's values are split into subsets
/// (<see cref="JsonCase"/>), and the reader must accept each subset entirely. Like Confluent's registry, the check treats <c>oneOf</c> as
/// <c>anyOf</c>, and ignores <c>format</c>.
/// </summary>
internal sealed partial class JsonCompatibility(SchemaBudget budget)
{
    private readonly Dictionary<(JsonRules Reader, JsonCase Writer), ProblemList> _known = [];

    /// <summary>
    /// Checks that <paramref name="reader"/> accepts the values that satisfy every schema in <paramref name="writer"/>, and returns the
    /// problems found. An empty <paramref name="writer"/> list allows any value.
    /// </summary>
    public ProblemList Check(JsonRules reader, IEnumerable<JsonRules> writer, SchemaPath path)
    {
        ProblemList problems = [];
        foreach (JsonCase one in JsonCase.Split(writer, budget))
        {
            problems.Include(Check(reader, one, path));
        }

        return problems;
    }

    private static void CheckNumber(JsonRules reader, JsonCase writer, SchemaPath path, ProblemList problems)
    {
        if (reader.MultipleOf is { } divisor
            && !(writer.Kind == JsonKinds.Integer && 1 % divisor == 0)
            && !writer.Rules.Any(rules => rules.MultipleOf % divisor == 0))
        {
            problems.Add(
                path, string.Create(CultureInfo.InvariantCulture, $"the reader's multipleOf {divisor} is stricter than the writer's"));
        }
    }

    private ProblemList Check(JsonRules reader, JsonCase writer, SchemaPath path) => budget.Descend(() =>
    {
        // Record the reader and writer as compatible while they are being checked. This ends the recursion for schemas that refer to
        // themselves.
        budget.Spend(writer.Rules.Length);
        if (!_known.TryAdd((reader, writer), []))
        {
            return _known[(reader, writer)];
        }

        ProblemList problems = [];
        if (!reader.Kinds.HasFlag(writer.Kind))
        {
            string type = writer.Kind == JsonKinds.Fraction ? "number" : writer.Kind.ToString().ToLowerInvariant();
            problems.Add(path, reader.Kinds == JsonKinds.None
                ? "the writer allows a value here, and the reader allows none"
                : $"the writer allows the type {type}, and the reader does not");
            return _known[(reader, writer)] = problems;
        }

        CheckAssertions(reader, writer, path, problems);
        CheckSubschemas(reader, writer, path, problems);
        reader.All.ForEach(member => problems.Include(Check(member, writer, path)));
        foreach (JsonRules[] choice in reader.Choices)
        {
            // If all branches fail, report the one with the deepest problem. That branch most likely corresponds to the writer's schema.
            problems.Include(
                choice.Select(member => Check(member, writer, path))
                    .MaxBy(static found => found is [var first, ..] ? first.Path.Depth : int.MaxValue)
                ?? new ProblemList { { path, "the reader's anyOf or oneOf is empty" } });
        }

        return _known[(reader, writer)] = problems;
    });

    private void CheckAssertions(JsonRules reader, JsonCase writer, SchemaPath path, ProblemList problems)
    {
        if (reader.Values is { } values && !(writer.Kind switch
        {
            _ when writer.Value is { } value => values.ContainsKey(value),
            JsonKinds.Null => values.ContainsKey("null"),
            JsonKinds.Boolean => values.ContainsKey("true") && values.ContainsKey("false"),
            _ => false,
        }))
        {
            problems.Add(path, $"the reader's enum or const lacks {writer.Value ?? "values that the writer allows"}");
        }

        foreach (JsonBound bound in reader.Bounds.Where(bound => bound.Kinds.HasFlag(writer.Kind)))
        {
            bool isVacuous = bound is { IsLower: true, Value: <= 0, Kinds: not JsonKinds.Number };
            if (!isVacuous && !writer.Rules.Any(rules => rules.Bounds.Exists(own => own.Implies(bound, writer.Kind != JsonKinds.Fraction))))
            {
                problems.Add(
                    path, string.Create(
                        CultureInfo.InvariantCulture, $"the reader's {bound.Keyword} {bound.Value} is stricter than the writer's"));
            }
        }

        foreach ((JsonKinds kinds, string text) in reader.Literals)
        {
            if (kinds.HasFlag(writer.Kind) && !writer.Rules.Any(rules => rules.Literals.Contains((kinds, text))))
            {
                problems.Add(path, $"the reader has the constraint {text}, and the writer does not");
            }
        }

        switch (writer.Kind)
        {
            case JsonKinds.Object:
                CheckObject(reader, writer, path, problems);
                break;
            case JsonKinds.Array:
                CheckArray(reader, writer, path, problems);
                break;
            case JsonKinds.Integer or JsonKinds.Fraction:
                CheckNumber(reader, writer, path, problems);
                break;
        }
    }

    private void CheckArray(JsonRules reader, JsonCase writer, SchemaPath path, ProblemList problems)
    {
        int tuple = writer.Rules.Append(reader).Max(static rules => rules.PrefixItems.Count);
        for (int index = 0; index <= tuple; index++)
        {
            budget.Spend(1 + writer.Rules.Length);
            JsonBound shorter = new("maxItems", JsonKinds.Array, index);
            if (ItemAt(reader) is { } item && !writer.Rules.Any(rules => rules.Bounds.Exists(own => own.Implies(shorter, isInteger: true))))
            {
                problems.Include(
                    Check(item, writer.Rules.Select(ItemAt).OfType<JsonRules>(), path.Then(index < tuple ? $"[{index}]" : "[]")));
            }

            JsonRules? ItemAt(JsonRules rules) => index < rules.PrefixItems.Count ? rules.PrefixItems[index] : rules.Items;
        }
    }

    /// <summary>Compares each of the reader's subschemas, such as <c>not</c>, with the writer's subschema under the same keyword.</summary>
    private void CheckSubschemas(JsonRules reader, JsonCase writer, SchemaPath path, ProblemList problems)
    {
        foreach ((string keyword, (JsonKinds kinds, JsonRules rules)) in reader.Subschemas)
        {
            budget.Spend(1 + writer.Rules.Length);
            JsonRules[] own = [.. writer.Rules.Select(one => one.Subschemas.GetValueOrDefault(keyword).Rules).OfType<JsonRules>()];
            bool isCompatible = !kinds.HasFlag(writer.Kind) || keyword switch
            {
                "not" => !rules.Kinds.HasFlag(writer.Kind) || own.Any(one => Accepts(one, rules)),
                "if" => own.Any(one => Accepts(one, rules) && Accepts(rules, one)),
                "contains" => own.Length > 0 && Accepts(rules, own),
                "propertyNames" or "unevaluatedItems" or "unevaluatedProperties" => Accepts(rules, own),
                _ => Accepts(rules, [.. writer.Rules, .. own]), // These keywords constrain the same value as the writer's rules.
            };
            if (!isCompatible)
            {
                problems.Add(path, $"the reader's {keyword} is new, or stricter than the writer's");
            }
        }

        bool Accepts(JsonRules wider, params JsonRules[] narrower) => Check(wider, narrower, path).Count == 0;
    }
}
