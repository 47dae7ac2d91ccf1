using System.Globalization;

namespace Walrus.Schemas;

/// <summary>
/// Checks that a reader schema accepts every value that a writer schema allows. The writer's values are split into subsets
/// (<see cref="JsonCase"/>), and the reader must accept each subset entirely. Like Confluent's registry, the check treats <c>oneOf</c> as
/// <c>anyOf</c>, and ignores <c>format</c>.
/// </summary>
internal sealed partial class JsonCompatibility(SchemaBudget budget)
{
    private static readonly JsonRules AnyString = new() { Kinds = JsonKinds.String };

    private readonly ComparisonCache<(JsonRules Reader, JsonCase Writer)> _known = new(budget);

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
            && writer.Value?.Number % divisor != 0
            && !writer.Rules.Any(rules => rules.MultipleOf % divisor == 0))
        {
            problems.Add(
                path, string.Create(CultureInfo.InvariantCulture, $"the reader's multipleOf {divisor} is stricter than the writer's"));
        }
    }

    private ProblemList Check(JsonRules reader, JsonCase writer, SchemaPath path) => budget.Descend(() =>
    {
        budget.Spend(writer.Rules.Length);
        bool recurses = (writer.Kind & reader.Kinds) is JsonKinds.Object or JsonKinds.Array
            || reader.All.Count + reader.Choices.Count + reader.Subschemas.Count > 0;
        return recurses ? _known.GetOrAdd((reader, writer), () => Compare(reader, writer, path)) : Compare(reader, writer, path);
    });

    private ProblemList Compare(JsonRules reader, JsonCase writer, SchemaPath path)
    {
        ProblemList problems = [];
        if (!reader.Kinds.HasFlag(writer.Kind))
        {
            string type = writer.Kind == JsonKinds.Fraction ? "number" : writer.Kind.ToString().ToLowerInvariant();
            problems.Add(path, reader.Kinds == JsonKinds.None
                ? "the writer allows a value here, and the reader allows none"
                : $"the writer allows the type {type}, and the reader does not");
            return problems;
        }

        CheckAssertions(reader, writer, path, problems);
        CheckSubschemas(reader, writer, path, problems);
        reader.All.ForEach(member => problems.Include(Check(member, writer, path)));
        foreach (JsonRules[] choice in reader.Choices)
        {
            problems.Include(CheckBranches(choice, writer, path));
        }

        return problems;
    }

    /// <summary>
    /// If all branches fail, returns the problems of the branch that fails deepest. It most likely corresponds to the writer's schema.
    /// </summary>
    private ProblemList CheckBranches(JsonRules[] branches, JsonCase writer, SchemaPath path)
    {
        ProblemList? deepest = null;
        foreach (JsonRules branch in branches)
        {
            ProblemList found = Check(branch, writer, path);
            if (found.Count == 0)
            {
                return found;
            }

            if (deepest is null || found[0].Path.Depth > deepest[0].Path.Depth)
            {
                deepest = found;
            }
        }

        return deepest ?? new ProblemList { { path, "the reader's anyOf or oneOf is empty" } };
    }

    private void CheckAssertions(JsonRules reader, JsonCase writer, SchemaPath path, ProblemList problems)
    {
        budget.SpendOn(writer.Value?.Text);
        if (reader.Values is { } values && !(writer.Kind switch
        {
            _ when writer.Value is { } value => values.ContainsKey(value.Text),
            JsonKinds.Null => values.ContainsKey("null"),
            JsonKinds.Boolean => values.ContainsKey("true") && values.ContainsKey("false"),
            _ => false,
        }))
        {
            string lacking = SchemaProblem.Excerpt(writer.Value?.Text ?? "values that the writer allows");
            problems.Add(path, $"the reader's enum or const lacks {lacking}");
        }

        foreach (JsonBound bound in reader.Bounds.Where(bound => bound.Kinds.HasFlag(writer.Kind)))
        {
            bool isVacuous = bound is { IsLower: true, Value: <= 0, Kinds: not JsonKinds.Number };
            if (!isVacuous && !writer.IsWithin(bound))
            {
                problems.Add(
                    path, string.Create(
                        CultureInfo.InvariantCulture, $"the reader's {bound.Keyword} {bound.Value} is stricter than the writer's"));
            }
        }

        foreach ((JsonKinds kinds, string text) in reader.Literals)
        {
            budget.SpendOn(text, writer.Rules.Length);
            if (kinds.HasFlag(writer.Kind) && !writer.Rules.Any(rules => rules.Literals.Contains((kinds, text))))
            {
                problems.Add(path, $"the reader has the constraint {SchemaProblem.Excerpt(text)}, and the writer does not");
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
        int tuple = ScopeOf([reader, .. writer.Rules], JsonKinds.Array).Max(static rules => rules.PrefixItems.Count);
        for (int index = 0; index <= tuple && !writer.IsWithin(new JsonBound("maxItems", JsonKinds.Array, index)); index++)
        {
            problems.Include(CheckMember(reader, writer, new JsonItem(index), path, index < tuple ? $"[{index}]" : "[]"));
        }
    }

    /// <summary>Compares each of the reader's subschemas, such as <c>not</c>, with the writer's subschema under the same keyword.</summary>
    private void CheckSubschemas(JsonRules reader, JsonCase writer, SchemaPath path, ProblemList problems)
    {
        foreach ((string keyword, (JsonKinds kinds, JsonRules rules)) in reader.Subschemas)
        {
            budget.SpendOn(keyword, 1 + writer.Rules.Length);
            JsonRules[] own = [.. writer.Rules.Select(one => one.Subschema(keyword)).OfType<JsonRules>()];
            bool isCompatible = !kinds.HasFlag(writer.Kind) || keyword switch
            {
                "not" => !rules.Kinds.HasFlag(writer.Kind) || own.Any(one => Accepts(one, rules)),
                "if" => own.Any(one => AreEqual(one, rules)),
                "then" or "else" => reader.Subschema("if") is not { } condition
                    || Accepts(rules, [.. writer.Rules, .. BranchesUnder(condition, keyword)]),
                "contains" => writer.Rules.Any(one => ImpliesContains(one, rules)),
                "propertyNames" => Accepts(rules, [AnyString, .. own]),
                _ => Accepts(rules, [.. writer.Rules, .. own]), // A dependent schema constrains the same value as the writer's rules.
            };
            if (!isCompatible)
            {
                problems.Add(path, $"the reader's {SchemaProblem.Excerpt(keyword)} is new, or stricter than the writer's");
            }
        }

        bool Accepts(JsonRules wider, params JsonRules[] narrower) => Check(wider, narrower, path).Count == 0;

        bool AreEqual(JsonRules one, JsonRules other) => Accepts(one, other) && Accepts(other, one);

        IEnumerable<JsonRules> BranchesUnder(JsonRules condition, string keyword) => writer.Rules
            .Where(one => one.Subschema("if") is { } own && AreEqual(own, condition))
            .Select(one => one.Subschema(keyword)).OfType<JsonRules>();

        // A wider subschema matches more items, which can exceed maxContains.
        bool ImpliesContains(JsonRules written, JsonRules contained) => written.Subschema("contains") is { } own
            && written.MinContains >= reader.MinContains
            && Accepts(contained, own)
            && (reader.MaxContains is null || (written.MaxContains <= reader.MaxContains && Accepts(own, contained)));
    }
}
