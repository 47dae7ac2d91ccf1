using System.Text;
using CsvHelper;

namespace Walrus.Cli.Import;

/// <summary>The line on which a CSV file's header begins, and its delimiter. The delimiter is null if the file fits several.</summary>
internal readonly record struct CsvDialect(int HeaderLine, char? Delimiter)
{
    private const string Candidates = ",;\t";

    /// <summary>Returns null if the head is too short to decide.</summary>
    public static CsvDialect? Find(InputHead head, char? chosen)
    {
        var text = Encoding.UTF8.GetString(head.Bytes.Span).Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        var lines = (head.IsWhole ? text : text[..(text.LastIndexOf('\n') + 1)]).Split('\n');
        string[] preamble = [.. lines.TakeWhile(IsPreamble)];
        if (preamble.Length == lines.Length && !head.IsFinal)
        {
            return null;
        }

        var delimiter = chosen ?? preamble.Select(DeclaredIn).FirstOrDefault(static declared => declared is not null);
        delimiter ??= Detect(string.Join('\n', lines[preamble.Length..]), head);
        return delimiter is null && !head.IsFinal ? null : new CsvDialect(preamble.Length + 1, delimiter);
    }

    /// <summary>Whether a row has the header's fields. Spreadsheets pad rows and headers with empty ones.</summary>
    public static bool Fits(string[] row, int columns) =>
        row.Length >= columns && row.Skip(columns).All(static field => field.Length == 0);

    /// <summary>True for a blank line, and for the rows of empty fields that spreadsheets append.</summary>
    public static bool IsEmpty(InputLine line, string[] row) => line.IsBlank || row.All(static field => field.Length == 0);

    public static string[] ColumnsOf(string[] header) =>
        [.. header.Select(static name => name.Trim()).Reverse().SkipWhile(static name => name.Length == 0).Reverse()];

    /// <summary>An empty row, Excel's declaration of the delimiter, or the type name that PowerShell's Export-Csv writes.</summary>
    private static bool IsPreamble(string line) => !line.AsSpan().ContainsAnyExcept(Candidates + " ")
        || DeclaredIn(line) is not null
        || (line.StartsWith("#TYPE ", StringComparison.Ordinal) && !line.Contains('"', StringComparison.Ordinal));

    private static char? DeclaredIn(string line) => line is ['s', 'e', 'p', '=', not '"' and var declared] ? declared : null;

    /// <summary>
    /// Parses the text with each candidate, and returns the only one that fits best. The library's own detection gives the header no
    /// weight, so it takes the decimal comma of <c>1,5</c> or the bar of <c>a|b</c> for the delimiter.
    /// </summary>
    private static char? Detect(string text, InputHead head)
    {
        Trial[] trials = [.. Candidates.Select(candidate => Parse(text, candidate, head))];
        if (!head.IsFinal && trials.Any(static trial => trial.Columns == 0))
        {
            return null;
        }

        Trial[] splitting = [.. trials.Where(static trial => trial.Columns > 1)];
        if (splitting is [])
        {
            return Parse(text, '|', head) is { NamedColumns: > 1, FirstMisfit: long.MaxValue } ? '|' : ',';
        }

        var best = splitting.Max(static trial => trial.Rank);
        return splitting.Where(trial => trial.Rank == best).ToArray() is [var only] ? only.Delimiter : null;
    }

    private static Trial Parse(string text, char delimiter, InputHead head)
    {
        Dictionary<long, CsvMalformedReason> malformed = [];
        var options = new CsvReaderOptions
        {
            Separator = delimiter,
            HasHeader = false,
            TrackLineNumbers = true,
            OnMalformedRecord = row => malformed[row.LineNumber] = row.Reason,
        };
        using var reader = CsvReader.FromText(text, options);
        List<(InputLine Line, string[] Fields)> rows = [];
        while (reader.Read())
        {
            rows.Add((new InputLine(reader.LineNumber, reader.RawRecord.ToArray()), reader.Current.ToArray()));
        }

        // The head can end inside a quoted field of its last row.
        if (rows.SkipLast(head.IsWhole ? 0 : 1).ToArray() is not [var header, .. var data])
        {
            return default;
        }

        var named = ColumnsOf(header.Fields).Length;
        var misfits =
            from row in data
            let hasValidQuotes = !malformed.TryGetValue(row.Line.Number, out var reason) || reason == CsvMalformedReason.StrayQuote
            where !IsEmpty(row.Line, row.Fields) && !(hasValidQuotes && Fits(row.Fields, named))
            select row.Line.Number;
        return new Trial(delimiter, header.Fields.Length, named, !malformed.ContainsKey(1), misfits.FirstOrDefault(long.MaxValue));
    }

    /// <summary>The default value means that the header is incomplete.</summary>
    private readonly record struct Trial(char Delimiter, int Columns, int NamedColumns, bool IsHeaderValid, long FirstMisfit)
    {
        public (bool, long) Rank => (IsHeaderValid, FirstMisfit);
    }
}
