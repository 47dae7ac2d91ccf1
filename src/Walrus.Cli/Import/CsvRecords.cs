using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using CsvHelper;
using Walrus.Cli.Common;
using Walrus.Protocol;

namespace Walrus.Cli.Import;

/// <summary>Converts each row of a CSV file (RFC 4180) to a JSON object of strings. The header row names the fields.</summary>
internal sealed class CsvRecords(string? keyColumn, char? chosenDelimiter, int rowBytesMax, InputWarnings warnings)
{
    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Reads the rows of a <see cref="DecodedInput"/>.</summary>
    public async IAsyncEnumerable<InputRecord> ReadAsync(PipeReader text, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var dialect = await InputHead.PeekAsync(text, rowBytesMax, head => CsvDialect.Find(head, chosenDelimiter), cancellationToken);
        if (dialect.Delimiter is not { } delimiter)
        {
            throw new InputLine(dialect.HeaderLine, default).Invalid(
                "begins a header whose delimiter is unclear: check its quotes, or pass the delimiter, such as --delimiter ';'");
        }

        await using var reader = Open(text.AsStream(), delimiter);
        string[]? columns = null;
        while (await MoveNextAsync(reader, cancellationToken))
        {
            if (reader.LineNumber < dialect.HeaderLine)
            {
                continue;
            }

            var line = new InputLine(reader.LineNumber, reader.RawRecord.ToArray());
            DecodedInput.Check(line);
            var fields = FieldsOf(reader, line);
            if (columns is null)
            {
                columns = ReadHeader(line, fields);
            }
            else if (!CsvDialect.IsEmpty(line, fields) && !RepeatsHeader(fields, columns))
            {
                yield return ReadRow(line, columns, fields);
            }
        }
    }

    /// <summary>Concatenated files repeat their header. With one column, a value can equal it.</summary>
    private static bool RepeatsHeader(string[] fields, string[] columns) => columns.Length > 1 && fields.SequenceEqual(columns);

    private static string[] FieldsOf(CsvReader reader, InputLine line)
    {
        var fields = new string[reader.FieldCount];
        for (var index = 0; index < fields.Length; index++)
        {
            CheckQuotes(line, reader.GetRawSpan(index));
            fields[index] = reader.GetString(index).Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        }

        return fields;
    }

    /// <summary>The library's strict mode would also reject a quote inside an unquoted field, as in <c>5" disk</c>.</summary>
    private static void CheckQuotes(InputLine line, ReadOnlySpan<byte> field)
    {
        if (field is not [(byte)'"', .. var rest])
        {
            return;
        }

        var singleQuotes = rest.Count((byte)'"') - (2 * rest.Count("\"\""u8));
        if (singleQuotes == 0)
        {
            throw line.Invalid("begins a row with a quote that is never closed");
        }

        if (singleQuotes > 1 || (rest.Length - rest.TrimEnd((byte)'"').Length) % 2 == 0)
        {
            throw line.Invalid("has text after a closing quote: write a quote inside a quoted field as two quotes");
        }
    }

    private CsvReader Open(Stream text, char delimiter)
    {
        var options = new CsvReaderOptions
        {
            HasHeader = false,
            DetectSeparatorHint = false,
            Encoding = Encoding.UTF8,
            TrackLineNumbers = true,
            MaxRecordSize = rowBytesMax,
        };
        return delimiter is '\t' or CsvSeparatorStream.DefaultReplacement or (>= ' ' and <= '~')
            ? CsvReader.Create(text, options with { Separator = delimiter })
            : CsvReader.Create(new CsvSeparatorStream(text, delimiter.ToString()), options);
    }

    private async ValueTask<bool> MoveNextAsync(CsvReader reader, CancellationToken cancellationToken)
    {
        try
        {
            return await reader.ReadAsync(cancellationToken);
        }
        catch (CsvFormatException fault)
        {
            // Only the stream that replaces the delimiter reports no line.
            throw fault.LineNumber == 0
                ? new CliException(ExitCode.Refused, "the input has the character U+001F outside quotes: quote that field", fault)
                : new InputLine(fault.LineNumber, default).Invalid(
                    $"begins a row of more than {rowBytesMax} bytes: check for a missing closing quote");
        }
    }

    private string[] ReadHeader(InputLine line, string[] fields)
    {
        var columns = CsvDialect.ColumnsOf(fields);
        if (columns.CountBy(static name => name, StringComparer.Ordinal).FirstOrDefault(static name => name.Value > 1).Key is { } twice)
        {
            throw line.Invalid($"names the column '{twice}' twice: the first row must be a header with distinct names");
        }

        if (keyColumn is not null && !columns.Contains(keyColumn, StringComparer.Ordinal))
        {
            throw line.Invalid($"has no column '{keyColumn}': the header names {string.Join(", ", columns)}");
        }

        if (columns is [['#', ' ', ..]] && chosenDelimiter is null)
        {
            throw line.Invalid("looks like a comment: remove the lines above the header, or pass --delimiter if this is the header");
        }

        if (columns.Length == 1 && chosenDelimiter is null)
        {
            warnings.Add(line, "is read as a header with one column: remove any title above the header, or pass --delimiter");
        }

        if (columns.Any(static name => decimal.TryParse(name, CultureInfo.InvariantCulture, out _)))
        {
            warnings.Add(line, "contains a number, but is read as the header and not imported");
        }

        return columns;
    }

    private InputRecord ReadRow(InputLine line, string[] columns, string[] fields)
    {
        if (!CsvDialect.Fits(fields, columns.Length))
        {
            throw line.Invalid(
                $"has {fields.Length} fields, but the header has {columns.Length}: quote fields that contain the delimiter, and remove "
                    + "any title above the header");
        }

        var value = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(value, Options))
        {
            json.WriteStartObject();
            foreach (var (column, field) in columns.Zip(fields))
            {
                json.WriteString(column, field);
            }

            json.WriteEndObject();
        }

        var key = keyColumn is null ? null : fields[Array.IndexOf(columns, keyColumn)];
        ReviewRow(line, fields, key);
        var record = new BatchRecord(value.WrittenMemory);
        return new InputRecord(line, key is null ? record : record with { Key = Encoding.UTF8.GetBytes(key) });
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
    }
}
