namespace Walrus.Schemas;

/// <summary>
/// A subset of the values that a writer schema allows: those of one JSON type (<paramref name="Kind"/>) that satisfy all of
/// <paramref name="Rules"/>.
/// </summary>
internal sealed record JsonCase(JsonKinds Kind, JsonRules[] Rules)
{
    /// <summary>
    /// The canonical JSON text of the single value that this subset contains, if it comes from an <c>enum</c> or <c>const</c> in the writer
    /// schema. Otherwise null.
    /// </summary>
    public string? Value => Rules is [.., var last] ? last.Value : null;

    /// <summary>
    /// Splits the values that satisfy every schema in <paramref name="writer"/> into subsets that can be checked separately. There is one
    /// subset for each combination of <c>anyOf</c> or <c>oneOf</c> branches, JSON type and enum value.
    /// </summary>
    public static List<JsonCase> Split(IEnumerable<JsonRules> writer, SchemaBudget budget)
    {
        List<JsonCase> cases = [];
        Expand([], new(writer), []);
        return cases;

        bool Expand(List<JsonRules> rules, Queue<JsonRules> pending, JsonRules[][] choices)
        {
            while (pending.TryDequeue(out JsonRules? next))
            {
                budget.Spend(1 + rules.Count + choices.Length);
                if (!rules.Contains(next))
                {
                    rules.Add(next);
                    next.All.ForEach(pending.Enqueue);
                    choices = [.. choices, .. next.Choices];
                }
            }

            JsonKinds kinds = rules.Aggregate(JsonKinds.All, static (common, one) => common & one.Kinds);
            if (kinds != JsonKinds.None && choices is [var first, .. var rest])
            {
                return first.All(member => budget.Descend(() => Expand([.. rules], new([member]), rest)));
            }

            foreach (JsonCase one in Enumerate(kinds, rules))
            {
                budget.Spend(1 + rules.Count);
                cases.Add(one);
            }

            return true;
        }
    }

    public bool Equals(JsonCase? other) => other is not null && Kind == other.Kind && Rules.SequenceEqual(other.Rules);

    public override int GetHashCode() => Rules.Aggregate((int)Kind, HashCode.Combine);

    private static IEnumerable<JsonCase> Enumerate(JsonKinds kinds, List<JsonRules> rules) =>
        rules.Find(static one => one.Values is not null) is { Values: { } values }
            ? from value in values.Values
              where kinds.HasFlag(value.Kinds) && rules.TrueForAll(one => one.Values?.ContainsKey(value.Value!) != false)
              select new JsonCase(value.Kinds, [.. rules, value])
            : from kind in Enum.GetValues<JsonKinds>()
              where int.IsPow2((int)kind) && kinds.HasFlag(kind)
              select new JsonCase(kind, [.. rules]);
}
