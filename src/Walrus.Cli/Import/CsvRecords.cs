using System.Buffers;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>
/// Converts each row of a CSV file (RFC 4180) to a JSON object of strings. The header row names the fields. No CSV library is used,
/// because they cannot limit the size of a row.
/// </summary>
internal sealed class CsvRecords(string? keyColumn, char? chosenDelimiter, int rowBytesMax, InputWarnings warnings)
{
    private const int DetectionLinesMax = 100;

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly List<string> _fields = [];
    private readonly StringBuilder _field = new();
    private readonly bool _isDelimiterChosen = chosenDelimiter is not null;
    private string[]? _columns;
    private char? _delimiter = chosenDelimiter;
    private bool _isQuoted;

    public async IAsyncEnumerable<InputRecord> ReadAsync(
        IAsyncEnumerable<InputLine> lines, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (InputLine First, long Bytes) row = default;
        await foreach (var line in DetectDelimiterAsync(lines, cancellationToken))
        {
            if (!_isQuoted && line.IsBlank)
            {
                continue;
            }

            row = _isQuoted ? (row.First, row.Bytes + line.Bytes.Length + 1) : (line, line.Bytes.Length);
            if (row.Bytes > rowBytesMax)
            {
                throw row.First.Invalid($"begins a row of more than {rowBytesMax} bytes: check for a missing closing quote");
            }

            Split(line, TextOf(line), _delimiter!.Value);
            if (!_isQuoted && EndRow(row.First) is { } record)
            {
                yield return record;
            }
        }

        if (_isQuoted)
        {
            throw row.First.Invalid("begins a row with a quote that is never closed");
        }
    }

    private static string TextOf(InputLine line) => Encoding.UTF8.GetString(line.Bytes.Span);

    /// <summary>Returns the lines from the header on, and holds them back until the delimiter is known.</summary>
    private async IAsyncEnumerable<InputLine> DetectDelimiterAsync(
        IAsyncEnumerable<InputLine> lines, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Queue<InputLine> held = [];
        await foreach (var line in lines.SkipWhile(ReadPreamble).WithCancellation(cancellationToken))
        {
            held.Enqueue(line);
            _delimiter ??= CsvDelimiter.Detect(held.Select(TextOf));
            while (_delimiter is not null && held.TryDequeue(out var next))
            {
                yield return next;
            }

            if (held.Count == DetectionLinesMax || held.Sum(static one => (long)one.Bytes.Length) > rowBytesMax)
            {
                break;
            }
        }

        if (held.Count > 0)
        {
            throw held.Peek().Invalid(
                "begins a header whose delimiter is unclear: check its quotes, or pass the delimiter, such as --delimiter ';'");
        }
    }

    /// <summary>Returns true for a line that may precede the header: an empty row, or Excel's declaration of the delimiter.</summary>
    private bool ReadPreamble(InputLine line)
    {
        var text = TextOf(line);
        if (text is ['s', 'e', 'p', '=', var declared])
        {
            _delimiter ??= declared;
            return true;
        }

        return !text.AsSpan().ContainsAnyExcept(CsvDelimiter.Candidates + " ");
    }

    private void ReviewHeader(InputLine line, string[] columns)
    {
        if (columns is [['#', ' ', ..]] && !_isDelimiterChosen)
        {
            throw line.Invalid("looks like a comment: remove the lines above the header, or pass --delimiter if this is the header");
        }

        if (columns.Length == 1 && !_isDelimiterChosen)
        {
            warnings.Add(line, "is read as a header with one column: remove any title above the header, or pass --delimiter");
        }

        if (columns.Any(static name => decimal.TryParse(name, CultureInfo.InvariantCulture, out _)))
        {
            warnings.Add(line, "contains a number, but is read as the header and not imported");
        }
    }

    private void ReviewRow(InputLine line, string[] fields, string? key)
    {
        if (key is not null && (key.Length == 0 || key != key.Trim()))
        {
            warnings.Add(line, "has a key that is empty or has surrounding white space: it is stored unchanged");
        }

        if (fields.Any(static field => field.StartsWith(' ')))
        {
            warnings.Add(line, "has a field that begins with a space, which is stored as part of the value");
        }

        if (fields.SequenceEqual(_columns))
        {
            warnings.Add(line, "repeats the header, and is imported as a record");
        }
    }

    private void Split(InputLine line, string text, char delimiter)
    {
        for (var at = 0; at < text.Length; at++)
        {
            var next = at + 1 < text.Length ? text[at + 1] : delimiter;
            if (text[at] == '"' && _isQuoted && next == '"')
            {
                _field.Append(text[at++]);
            }
            else if (text[at] == '"' && (_isQuoted || _field.Length == 0))
            {
                _isQuoted =
                    !_isQuoted || (next == delimiter ? false : throw line.Invalid(
                        "has text after a closing quote: write a quote inside a quoted field as two quotes"));
            }
            else if (text[at] == delimiter && !_isQuoted)
            {
                EndField();
            }
            else
            {
                _field.Append(text[at]);
            }
        }

        if (_isQuoted)
        {
            _field.Append('\n');
        }
    }

    private void EndField()
    {
        _fields.Add(_field.ToString());
        _field.Clear();
    }

    /// <summary>
    /// Converts the completed row to a record. Returns null for the header row, and for the rows of empty fields that spreadsheets append.
    /// </summary>
    private InputRecord? EndRow(InputLine line)
    {
        EndField();
        string[] fields = [.. _fields];
        _fields.Clear();
        if (_columns is null)
        {
            _columns = ColumnsOf(line, fields);
            ReviewHeader(line, _columns);
            return null;
        }

        if (fields.All(static field => field.Length == 0))
        {
            return null;
        }

        if (fields.Length < _columns.Length || fields.Skip(_columns.Length).Any(static field => field.Length > 0))
        {
            throw line.Invalid(
                $"has {fields.Length} fields, but the header has {_columns.Length}: quote fields that contain the delimiter");
        }

        var value = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(value, Options))
        {
            json.WriteStartObject();
            foreach (var (column, field) in _columns.Zip(fields))
            {
                json.WriteString(column, field);
            }

            json.WriteEndObject();
        }

        var key = keyColumn is null ? null : fields[Array.IndexOf(_columns, keyColumn)];
        ReviewRow(line, fields, key);
        var record = new BatchRecord(value.WrittenMemory);
        return new InputRecord(line, key is null ? record : record with { Key = Encoding.UTF8.GetBytes(key) });
    }

    private string[] ColumnsOf(InputLine line, string[] fields)
    {
        string[] columns = [.. fields.Select(static name => name.Trim()).Reverse().SkipWhile(static name => name.Length == 0).Reverse()];
        return columns.CountBy(static name => name, StringComparer.Ordinal).FirstOrDefault(static name => name.Value > 1).Key is { } twice
            ? throw line.Invalid($"names the column '{twice}' twice: the first row must be a header with distinct names")
            : keyColumn is not null && !columns.Contains(keyColumn, StringComparer.Ordinal)
                ? throw line.Invalid($"has no column '{keyColumn}': the header names {string.Join(", ", columns)}")
            : columns;
    }
}
