using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Walrus.Cli.Common;

namespace Walrus.Cli.Import;

/// <summary>Reads JSON that does not have one value per line: an array, or indented values. An array gives its elements.</summary>
internal sealed class JsonDocuments(int valueBytesMax)
{
    private static readonly JsonReaderOptions Options = new() { MaxDepth = SchemaLimits.DepthMax, AllowMultipleValues = true };

    private JsonReaderState _state = new(Options);
    private long _line = 1;

    private static ReadOnlySpan<byte> WhiteSpace => " \t\r\n"u8;

    /// <summary>
    /// True if the first line begins a JSON value that continues beyond it, or if it is an array and the only line. Null if that is not
    /// known yet.
    /// </summary>
    public static bool? IsDocument(InputHead head)
    {
        var text = head.Bytes.Span.TrimStart(WhiteSpace);
        if (text is [not ((byte)'[' or (byte)'{'), ..])
        {
            return false;
        }

        var end = text.IndexOfAny("\r\n"u8);
        if (end < 0)
        {
            return head.IsFinal ? text is [(byte)'[', ..] && EndOf(text) != LineEnd.Other : null;
        }

        var lineEnd = EndOf(text[..(end + 1)]);
        if (lineEnd != LineEnd.AfterArray || text[end..].ContainsAnyExcept(WhiteSpace))
        {
            return lineEnd == LineEnd.InsideValue;
        }

        return head.IsFinal ? true : null;
    }

    /// <summary>Returns each value as one line, without the white space between its tokens.</summary>
    public async IAsyncEnumerable<InputLine> ReadAsync(PipeReader input, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await input.ReadAsync(cancellationToken);
            var rest = read.Buffer;
            while (TryRead(ref rest, read.IsCompleted) is { } value)
            {
                DecodedInput.Check(value);
                yield return value;
            }

            if (read.IsCompleted)
            {
                yield break;
            }

            if (rest.Length > valueBytesMax)
            {
                throw new InputLine(_line, default).Invalid(
                    $"is followed by a JSON value of more than {valueBytesMax} bytes: shorten it, or raise --max-frame-bytes");
            }

            input.AdvanceTo(rest.Start, rest.End);
        }
    }

    private static LineEnd EndOf(ReadOnlySpan<byte> line)
    {
        var reader = new Utf8JsonReader(line, isFinalBlock: false, new JsonReaderState(Options));
        var depth = 0;
        try
        {
            while (reader.Read())
            {
                depth = reader.CurrentDepth + (reader.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject ? 1 : 0);
            }
        }
        catch (JsonException)
        {
            return LineEnd.Other;
        }

        if (depth > 0)
        {
            return LineEnd.InsideValue;
        }

        return line.TrimEnd(WhiteSpace) is [(byte)'[', .., (byte)']'] ? LineEnd.AfterArray : LineEnd.Other;
    }

    /// <summary>Keeps every token as it is written. A JSON writer would change the escapes in strings.</summary>
    private static ReadOnlyMemory<byte> RemoveWhiteSpace(Memory<byte> json)
    {
        var bytes = json.Span;
        var length = 0;
        var isInString = false;
        var isEscaped = false;
        foreach (var next in bytes)
        {
            if (isInString || !WhiteSpace.Contains(next))
            {
                bytes[length++] = next;
            }

            if (next == '"' && !isEscaped)
            {
                isInString = !isInString;
            }

            isEscaped = next == '\\' && !isEscaped;
        }

        return json[..length];
    }

    /// <summary>Removes the next value from <paramref name="rest"/>. Returns null if it has no complete value.</summary>
    private InputLine? TryRead(ref ReadOnlySequence<byte> rest, bool isFinal)
    {
        var reader = new Utf8JsonReader(rest, isFinal, _state);
        try
        {
            do
            {
                if (!reader.Read())
                {
                    return null;
                }
            }
            while (reader is { CurrentDepth: 0, TokenType: JsonTokenType.StartArray or JsonTokenType.EndArray });

            var start = (int)reader.TokenStartIndex;
            if (!reader.TrySkip())
            {
                return null;
            }

            var consumed = rest.Slice(0, reader.BytesConsumed).ToArray();
            var number = _line + consumed.AsSpan(0, start).Count((byte)'\n');
            _line += consumed.AsSpan().Count((byte)'\n');
            _state = reader.CurrentState;
            rest = rest.Slice(consumed.Length);
            return new InputLine(number, RemoveWhiteSpace(consumed.AsMemory(start)));
        }
        catch (JsonException fault)
        {
            throw new CliException(
                ExitCode.Refused,
                $"line {fault.LineNumber + 1} is not valid JSON at byte {fault.BytePositionInLine + 1}, or the JSON ends early: "
                    + "correct it, or pass --format lines to store each line as a record",
                fault);
        }
    }

    private enum LineEnd
    {
        Other,
        InsideValue,
        AfterArray,
    }
}
