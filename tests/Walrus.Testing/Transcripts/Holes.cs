using System.Text;
using System.Text.RegularExpressions;

namespace Walrus.Testing.Transcripts;

/// <summary>The words of a transcript that may be others each time.</summary>
internal sealed partial class Holes
{
    /// <summary>Any text, which is not kept.</summary>
    public const string Any = "{*}";

    private readonly Dictionary<string, string> _words = new(StringComparer.Ordinal);

    /// <summary>True when the whole text is one hole.</summary>
    public static bool IsHole(string text) => Hole().Match(text) is { Success: true } hole && hole.Length == text.Length;

    /// <summary>The text with the words that its holes stand for.</summary>
    /// <exception cref="FormatException">Nothing has filled one of them yet.</exception>
    public string Fill(string text) =>
        Hole().Replace(
            text,
            hole => _words.TryGetValue(hole.Value, out string? word)
                ? word
                : throw new FormatException($"Nothing has filled {hole.Value} of '{text}'."));

    /// <summary>True when the answer is the expected one; the words of new holes are kept then.</summary>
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
