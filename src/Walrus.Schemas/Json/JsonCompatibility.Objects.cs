using System.Text.RegularExpressions;

namespace Walrus.Schemas;

/// <content>Compatibility checks for the keywords that apply to JSON objects.</content>
internal sealed partial class JsonCompatibility
{
    private const int PatternCharsMax = 500;
    private const int StepsPerPattern = 10_000;

    private readonly Dictionary<string, Regex> _patterns = new(StringComparer.Ordinal);

    private void CheckObject(JsonRules reader, JsonCase writer, SchemaPath path, ProblemList problems)
    {
        foreach ((string? condition, string name) in reader.Required)
        {
            budget.Spend(1 + writer.Rules.Length);
            bool hasDefault = reader.Properties.GetValueOrDefault(name)?.HasDefault == true;
            if (!hasDefault
                && !writer.Rules.Any(rules => rules.Required.Contains((null, name)) || rules.Required.Contains((condition, name))))
            {
                problems.Add(path.Then(name), "the reader requires this property and has no default for it, and the writer may omit it");
            }
        }

        foreach (
            string name in writer.Rules.Prepend(reader).SelectMany(static rules => rules.Properties.Keys).Distinct(StringComparer.Ordinal))
        {
            JsonRules[] written = [.. writer.Rules.SelectMany(rules => RulesOf(rules, name))];
            foreach (JsonRules read in RulesOf(reader, name))
            {
                ProblemList found = Check(read, written, path.Then(name));
                problems.Include(found.Count == 0 || written.Length > 0 ? found : [new SchemaProblem(
                    path.Then(name),
                    "the reader restricts this property, but the writer allows any value for it, because the writer's schema lacks "
                        + "\"additionalProperties\": false")]);
            }
        }

        CheckUndeclared(reader, writer, path.Then("*"), problems);
    }

    /// <summary>
    /// Checks the properties that neither schema declares by name. The check assumes that different <c>patternProperties</c> patterns can
    /// match the same name.
    /// </summary>
    private void CheckUndeclared(JsonRules reader, JsonCase writer, SchemaPath path, ProblemList problems)
    {
        JsonRules[] additional = [.. writer.Rules.Select(static rules => rules.AdditionalProperties).OfType<JsonRules>()];
        ILookup<string, JsonRules> patterns = writer.Rules.SelectMany(static rules => rules.PatternProperties)
            .ToLookup(static item => item.Key, static item => item.Value, StringComparer.Ordinal);
        budget.Spend(patterns.Count);
        JsonRules[][] unmatched =
            [additional, .. patterns.Where(item => !reader.PatternProperties.ContainsKey(item.Key)).Select(static item => item.ToArray())];
        foreach ((string pattern, JsonRules read) in reader.PatternProperties)
        {
            foreach (JsonRules[] written in patterns.Contains(pattern) ? [[.. patterns[pattern]]] : unmatched)
            {
                problems.Include(Check(read, written, path));
            }
        }

        foreach (JsonRules[] written in reader.AdditionalProperties is null ? [] : unmatched)
        {
            problems.Include(Check(reader.AdditionalProperties!, written, path));
        }
    }

    /// <summary>Returns the subschemas that apply to a property.</summary>
    private List<JsonRules> RulesOf(JsonRules parent, string name)
    {
        budget.Spend(1 + (parent.PatternProperties.Count * (1 + name.Length)));
        List<JsonRules> rules =
            [.. parent.PatternProperties.Where(item => PatternOf(item.Key).IsMatch(name)).Select(static item => item.Value)];
        if ((parent.Properties.GetValueOrDefault(name) ?? (rules.Count == 0 ? parent.AdditionalProperties : null)) is { } own)
        {
            rules.Add(own);
        }

        return rules;
    }

    private Regex PatternOf(string pattern)
    {
        if (_patterns.TryGetValue(pattern, out Regex? known))
        {
            return known;
        }

        budget.Spend(StepsPerPattern);
        SchemaException.Require(pattern.Length <= PatternCharsMax, $"a key of patternProperties exceeds {PatternCharsMax} characters");
        try
        {
            return _patterns[pattern] = new Regex(pattern, RegexOptions.NonBacktracking, Regex.InfiniteMatchTimeout);
        }
        catch (Exception failure) when (failure is ArgumentException or NotSupportedException)
        {
            throw new SchemaException($"the key '{pattern}' of patternProperties is not supported: {failure.Message}");
        }
    }
}
