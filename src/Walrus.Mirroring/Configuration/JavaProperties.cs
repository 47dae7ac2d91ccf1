using System.Globalization;
using System.Text.RegularExpressions;

namespace Walrus.Mirroring.Configuration;

/// <summary>Parses the syntax of Java's properties files.</summary>
internal static partial class JavaProperties
{
    /// <summary>Accepts any text, as Java does. Values are trimmed, as Kafka's clients trim them.</summary>
    public static Dictionary<string, string> Parse(string text)
    {
        var properties = new Dictionary<string, string>(StringComparer.Ordinal);
        var pending = "";
        foreach (var line in text.Replace("\r\n", "\n", StringComparison.Ordinal).Split('\r', '\n').Append(""))
        {
            var part = line.TrimStart(' ', '\t', '\f');
            if (pending is "" && part is [] or ['#' or '!', ..])
            {
                continue;
            }

            var continues = (part.Length - part.TrimEnd('\\').Length) % 2 == 1;
            pending += continues ? part[..^1] : part;
            if (!continues)
            {
                var match = Property().Match(pending);
                properties[Unescape(match.Groups["name"].Value)] = Unescape(match.Groups["value"].Value).Trim();
                pending = "";
            }
        }

        return properties;
    }

    private static string Unescape(string text) => Escape().Replace(text, static match => match.Value[1..] switch
    {
        "t" => "\t",
        "n" => "\n",
        "r" => "\r",
        "f" => "\f",
        ['u', _, ..] code => $"{(char)int.Parse(code[1..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)}",
        var other => other,
    });

    [GeneratedRegex(
        @"^(?<name>(?:\\.|[^\\=: \t\f])*)[ \t\f]*[=:]?(?<value>.*)", RegexOptions.NonBacktracking, matchTimeoutMilliseconds: -1)]
    private static partial Regex Property();

    [GeneratedRegex(@"\\(?:u[0-9a-fA-F]{4}|.)", RegexOptions.NonBacktracking, matchTimeoutMilliseconds: -1)]
    private static partial Regex Escape();
}
