using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace Walrus.Security;

/// <summary>
/// Maps certificate subjects to user names, in the syntax of Kafka's <c>ssl.principal.mapping.rules</c>: a comma-separated list of
/// <c>RULE:pattern/replacement/[L|U]</c> and <c>DEFAULT</c> (the whole subject). <c>NONE</c> is the empty list.
/// </summary>
public sealed partial class SubjectRules
{
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    private readonly List<Rule> _rules = [];

    private SubjectRules()
    {
    }

    /// <summary>Parses a list of rules. False when the syntax or a pattern is invalid.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out SubjectRules? rules)
    {
        rules = null;
        SubjectRules parsed = new();
        int length = 0;
        try
        {
            foreach (Match rule in (IEnumerable<Match>)Syntax().Matches(text))
            {
                length += rule.Length;
                (string pattern, string name) = rule.Groups["pattern"] is { Success: true } given
                    ? (given.Value, rule.Groups["name"].Value.Replace("\\/", "/", StringComparison.Ordinal))
                    : (".+", "$0");
                Regex whole = new($@"\A(?:{pattern})\z", RegexOptions.CultureInvariant, MatchTimeout);
                parsed._rules.Add(new Rule(whole, name, rule.Groups["case"].Value));
            }
        }
        catch (RegexParseException)
        {
            return false;
        }

        rules = text == "NONE" || (length > 0 && length == text.Length) ? parsed : null;
        return rules is not null;
    }

    /// <summary>The user name from the first rule that matches the whole subject; null when none does.</summary>
    public string? Map(string subject)
    {
        try
        {
            return _rules.Select(rule => rule.Apply(subject)).FirstOrDefault(static name => name is not null);
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    [GeneratedRegex(
        @"\G\s*(DEFAULT|RULE:(?<pattern>(\\.|[^\\/])+)/(?<name>(\\.|[^\\/])+)/(?<case>[LU]?))\s*(,|\z)",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Syntax();

    private sealed record Rule(Regex Pattern, string Replacement, string Case)
    {
        public string? Apply(string subject) => Pattern.Match(subject) is not { Success: true } match ? null : Case switch
        {
            "L" => match.Result(Replacement).ToLowerInvariant(),
            "U" => match.Result(Replacement).ToUpperInvariant(),
            _ => match.Result(Replacement),
        };
    }
}
