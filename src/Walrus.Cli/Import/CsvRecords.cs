using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>
/// Converts each row of a CSV file (RFC 4180) to a JSON object of strings. The header row names the fields and determines the delimiter:
/// comma, semicolon or tab. No CSV library is used, because they cannot limit the size of a row.
/// </summary>
internal sealed class CsvRecords(string? keyColumn, int rowBytesMax)
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly List<string> _fields = [];
    private readonly StringBuilder _field = new();
    private string[]? _columns;
    private char? _delimiter;
    private bool _isQuoted;

    public async IAsyncEnumerable<InputRecord> ReadAsync(
        IAsyncEnumerable<InputLine> lines, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (InputLine First, long Bytes) row = default;
        await foreach (var line in lines.WithCancellation(cancellationToken))
        {
            var text = Encoding.UTF8.GetString(line.Bytes.Span);
            if (_delimiter is null && text is ['s', 'e', 'p', '=', var declared]) // Excel's "sep=;" line declares the delimiter.
            {
                _delimiter = declared;
                continue;
            }

            if (!_isQuoted && line.IsBlank)
            {
                continue;
            }

            row = _isQuoted ? (row.First, row.Bytes + line.Bytes.Length + 1) : (line, line.Bytes.Length);
            if (row.Bytes > rowBytesMax)
            {
                throw row.First.Invalid($"begins a row of more than {rowBytesMax} bytes: check for a missing closing quote");
            }

            _delimiter ??= ",;\t".MaxBy(candidate => text.Split('"').Where(static (_, index) => index % 2 == 0)
                .Sum(unquoted => unquoted.AsSpan().Count(candidate)));
            Split(line, text, _delimiter.Value);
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

        var key = keyColumn is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(fields[Array.IndexOf(_columns, keyColumn)]);
        return fields.All(static field => field.Length == 0)
            ? null : new InputRecord(line, new BatchRecord(value.WrittenMemory) { Key = key });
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
