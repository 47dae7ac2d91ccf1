using System.Text;
using System.Text.RegularExpressions;

namespace Walrus.Testing.Transcripts;

/// <summary>The placeholders of a transcript, for values that vary between runs.</summary>
internal sealed partial class Holes
{
    /// <summary>Matches any text, and does not capture it.</summary>
    public const string Any = "{*}";

    private readonly Dictionary<string, string> _words = new(StringComparer.Ordinal);

    /// <summary>True if the whole text is one placeholder.</summary>
    public static bool IsHole(string text) => Hole().Match(text) is { Success: true } hole && hole.Length == text.Length;

    /// <summary>Replaces the placeholders with their captured values.</summary>
    /// <exception cref="FormatException">A placeholder has no value yet.</exception>
    public string Fill(string text) =>
        Hole().Replace(
            text,
            hole => _words.TryGetValue(hole.Value, out string? word)
                ? word
                : throw new FormatException($"No response has set {hole.Value} of '{text}'."));

    /// <summary>Returns true if the response matches the expected text, and then captures the values of new placeholders.</summary>
    public bool Matches(string expected, string answer)
    {
        StringBuilder pattern = new("^");
        List<string> names = [];
        int at = 0;
        foreach (Match hole in Hole().Matches(expected))
        {
            pattern.Append(Regex.Escape(expected[at..hole.Index]));
            at = hole.Index + hole.Length;
            if (hole.Value == Any)
            {
                pattern.Append("(?:.*?)");
            }
            else if (_words.TryGetValue(hole.Value, out string? word))
            {
                pattern.Append(Regex.Escape(word));
            }
            else if (names.IndexOf(hole.Value) is >= 0 and int earlier)
            {
                pattern.Append('\\').Append(earlier + 1).Append("(?:)");
            }
            else
            {
                names.Add(hole.Value);
                pattern.Append("([^\\s\"]+)");
            }
        }

        Match match = Regex.Match(
            answer,
            pattern.Append(Regex.Escape(expected[at..])).Append("\\z").ToString(),
            RegexOptions.Singleline,
            Regex.InfiniteMatchTimeout);
        for (int i = 0; match.Success && i < names.Count; i++)
        {
            _words[names[i]] = match.Groups[i + 1].Value;
        }

        return match.Success;
    }

    [GeneratedRegex(@"\{(\*|[a-z][a-z0-9-]*)\}", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Hole();
}
