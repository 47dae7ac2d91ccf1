namespace Walrus.Schemas;

/// <summary>A property of an object or an item of an array.</summary>
internal closed record JsonMember
{
    /// <summary>Returns the subschemas that the keywords of <paramref name="parent"/> apply to this member, except unevaluated*.</summary>
    public abstract List<JsonRules> RulesIn(JsonRules parent, SchemaBudget budget);
}

/// <summary>The item of an array at an index.</summary>
internal sealed record JsonItem(int Index) : JsonMember
{
    public override List<JsonRules> RulesIn(JsonRules parent, SchemaBudget budget)
    {
        budget.Spend();
        return (Index < parent.PrefixItems.Count ? parent.PrefixItems[Index] : parent.Items) is { } rules ? [rules] : [];
    }
}

/// <summary>A property of an object.</summary>
/// <param name="Name">The name, or null for any name that neither schema declares.</param>
/// <param name="Patterns">The keys of <c>patternProperties</c> that match the name.</param>
internal sealed record JsonField(string? Name, IReadOnlyList<string> Patterns) : JsonMember
{
    public override List<JsonRules> RulesIn(JsonRules parent, SchemaBudget budget)
    {
        budget.SpendOn(Name);
        List<JsonRules> rules = [];
        foreach (string pattern in Patterns)
        {
            budget.SpendOn(pattern);
            if (parent.PatternProperties.TryGetValue(pattern, out JsonRules? matched))
            {
                rules.Add(matched);
            }
        }

        if (Name is not null && parent.Properties.TryGetValue(Name, out JsonRules? declared))
        {
            rules.Add(declared);
        }

        return rules.Count == 0 && parent.AdditionalProperties is { } additional ? [additional] : rules;
    }
}
