using System.Text;

namespace Walrus.Cli.Import;

/// <summary>Detects the delimiter of a CSV file from its first lines.</summary>
internal static class CsvDelimiter
{
    public const string Candidates = ",;\t";

    /// <summary>
    /// Returns the only candidate that the header contains. Among several, returns the only one that gives every row the header's
    /// field count. Returns null if <paramref name="lines"/> do not decide it.
    /// </summary>
    public static char? Detect(IEnumerable<string> lines)
    {
        if (UnquotedRows(lines).ToArray() is not [var header, .. var rows])
        {
            return null;
        }

        char[] present = [.. Candidates.Where(header.Contains)];
        if (present.Length <= 1)
        {
            return present.FirstOrDefault(',');
        }

        char[] fitting = [.. present.Where(candidate => rows.All(row => Fits(row, header, candidate)))];
        return fitting is [var only] ? only : null;
    }

    /// <summary>Spreadsheets pad rows and headers with empty fields.</summary>
    private static bool Fits(string row, string header, char delimiter) =>
        row.Count(delimiter) >= header.TrimEnd(delimiter).Count(delimiter)
        && row.TrimEnd(delimiter).Count(delimiter) <= header.Count(delimiter);

    /// <summary>Returns the complete rows that are not blank, without their quoted text.</summary>
    private static IEnumerable<string> UnquotedRows(IEnumerable<string> lines)
    {
        var row = new StringBuilder();
        var isQuoted = false;
        foreach (var line in lines.Where(static line => !string.IsNullOrWhiteSpace(line)))
        {
            foreach (var letter in line)
            {
                // A quote in the middle of an unquoted field, as in 5" disk, is ordinary text.
                if (letter == '"' && (isQuoted || row.Length == 0 || Candidates.Contains(row[^1], StringComparison.Ordinal)))
                {
                    isQuoted = !isQuoted;
                }
                else if (!isQuoted)
                {
                    row.Append(letter);
                }
            }

            if (!isQuoted)
            {
                yield return row.ToString();
                row.Clear();
            }
        }
    }
}
