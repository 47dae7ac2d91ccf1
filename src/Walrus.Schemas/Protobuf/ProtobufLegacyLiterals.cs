using System.Text;
using System.Text.RegularExpressions;

namespace Walrus.Schemas;

/// <summary>Rewrites the numbers and strings of <c>.proto</c> text to the values that release 0.1.1536 read.</summary>
internal static partial class ProtobufLegacyLiterals
{
    [GeneratedRegex("(?<=^-?)0+(?=[1-9][0-9]*$)", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex LeadingZeros { get; }

    [GeneratedRegex(
        """
          (?<surrogate> \p{Cs} | \\u[dD][89a-fA-F][0-9a-fA-F]{2} )
        | (?<valid> \\( [abfnrtv0-7\\'"] | x[0-9a-fA-F] | u[0-9a-fA-F]{4} | U[0-9a-fA-F]{8} ) )
        | (?<incomplete> \\[xuU][0-9a-fA-F]* )
        | \\.
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace,
        Timeout.Infinite)]
    private static partial Regex EscapeOrSurrogate { get; }

    /// <summary>Returns null if no literal changes.</summary>
    public static string? Alter(string text)
    {
        StringBuilder result = new(text.Length);
        bool isChanged = false;
        bool isName = false;
        for (ProtobufLexer tokens = new(text, new SchemaBudget()); tokens.Kind != ProtoTokenKind.End;)
        {
            string token = tokens.Next.ToString();
            string altered = tokens.Kind switch
            {
                ProtoTokenKind.String when isName => ProtobufStrings.Quote(token[1..^1]), // Its escape sequences were not decoded.
                ProtoTokenKind.String => EscapeOrSurrogate.Replace(token, AlterEscape),
                _ => LeadingZeros.Replace(token, ""), // An octal number was read as decimal.
            };
            _ = result.Append(altered).Append(' ');
            isChanged |= altered != token;
            isName = token is "reserved" or "import" || (isName && (token is "," or "public" || tokens.Kind == ProtoTokenKind.String));
            tokens.Expect(token);
        }

        return isChanged ? result.ToString() : null;
    }

    private static string AlterEscape(Match match) => match switch
    {
        _ when match.Groups["surrogate"].Success => "\uFFFD",
        _ when match.Groups["valid"].Success => match.Value,
        _ when match.Groups["incomplete"].Success => "",
        _ => "?",
    };
}
