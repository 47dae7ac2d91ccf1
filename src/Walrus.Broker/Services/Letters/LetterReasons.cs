using System.Text.RegularExpressions;

namespace Walrus.Broker.Services;

/// <summary>Groups dead letters by their cause. Two rows for one cause are harmless, but one row for two causes is not. No I/O.</summary>
internal static partial class LetterReasons
{
    private const int CharsMax = 1_000;

    /// <summary>Anyone who may write to the dead-letter topic chooses the length of a text.</summary>
    public static string Truncate(string text, int charsMax = CharsMax) =>
        text.Length <= charsMax ? text : text[..(char.IsHighSurrogate(text[charsMax - 1]) ? charsMax - 1 : charsMax)];

    /// <summary>Replaces numbers and IDs with <c>#</c>, but keeps error codes and the names of database objects.</summary>
    public static string PatternOf(string reason)
    {
        string typable = Gap().Replace(Truncate(reason), " ").Trim();
        return Word().Replace(
            typable, static word => word.Groups["kept"].Success || !word.ValueSpan.ContainsAnyInRange('0', '9') ? word.Value : "#");
    }

    /// <summary>Only ASCII letters belong to a word, because Japanese and Chinese have no spaces.</summary>
    [GeneratedRegex(
        """
        (?<kept>
            HTTP/[0-9](\.[0-9])? | (ORA|PLS|TNS)-[0-9]{4,5} | E[0-9]{4,5} | 0x[8C][0-9A-F]{7}

            # A code after a word that announces it, at the start of a message, or as PostgreSQL reports it
          | (?<=(HTTP(/[0-9](\.[0-9])?)?|SMTP|status|code|error(\ number)?|errno|sqlstate|hresult|success|returned|responded|answered)
                (\ with)?[^A-Z0-9]{1,3})
            ([0-9][0-9A-Z]{0,4}|0x[0-9A-F]{1,8})
          | (?<=^|(Exception|Error):\ )[1-5][0-9]{2}
          | (?<=^|\(|(Exception|Error):\ )[0-9]{2}[0-9A-Z]{3}(?=:\ )

          | (?<=(constraint|index|column|table|relation)[\ '"`\[]{1,3})[A-Z_][A-Z0-9_.]*

            # The names that EF Core and PostgreSQL give to indexes and constraints
          | (IX|PK|FK|AK|CK|UQ|UX|IDX)_[A-Z0-9_]+ | [A-Z][A-Z0-9_]*_([PF]?key|idx|check)[0-9]*
        )(?![A-Z0-9_-])
        | [A-Z0-9_-]+
        """,
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: -1)]
    private static partial Regex Word();

    [GeneratedRegex(@"[\s\p{Cc}\u202D\u202E]+", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Gap();
}
