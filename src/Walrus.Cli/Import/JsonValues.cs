using System.Buffers;
using System.Text.Json;

namespace Walrus.Cli.Import;

/// <summary>Reads records whose values are JSON, which may be indented over several lines.</summary>
internal static class JsonValues
{
    /// <summary>
    /// Converts the first line of each record, and appends further lines to the value until its object or array ends. Invalid JSON ends
    /// the value at once, and is left for the caller to reject.
    /// </summary>
    public static async IAsyncEnumerable<InputRecord> ReadAsync(
        IAsyncEnumerable<InputLine> lines, Func<InputLine, InputRecord?> convert, int bytesMax)
    {
        await using var line = lines.GetAsyncEnumerator();
        var json = new ArrayBufferWriter<byte>();
        while (await line.MoveNextAsync())
        {
            if (convert(line.Current) is not { } first)
            {
                continue;
            }

            if (first.Record.Value is not { } value || value.Span.TrimStart(" \t"u8) is not [(byte)'{' or (byte)'[', ..])
            {
                yield return first;
                continue;
            }

            json.ResetWrittenCount();
            var state = new JsonReaderState(new JsonReaderOptions { MaxDepth = SchemaLimits.DepthMax });
            var consumed = 0;
            for (var part = value; !Append(json, part.Span, ref state, ref consumed); part = line.Current.Bytes)
            {
                if (!await line.MoveNextAsync())
                {
                    throw first.Line.Invalid("begins a JSON value that does not end: add its closing bracket");
                }

                if (json.WrittenCount + line.Current.Bytes.Length > bytesMax)
                {
                    throw first.Line.Invalid($"begins a JSON value of more than {bytesMax} bytes: shorten it, or raise --max-frame-bytes");
                }
            }

            yield return first with { Record = first.Record with { Value = json.WrittenSpan[..^1].ToArray() } };
        }
    }

    /// <summary>Whether the text is one JSON value. Otherwise, the next line may be a fragment of it.</summary>
    public static bool IsWellFormed(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = SchemaLimits.DepthMax });
        try
        {
            return reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Appends a line, and returns whether the value has ended.</summary>
    private static bool Append(ArrayBufferWriter<byte> json, ReadOnlySpan<byte> line, ref JsonReaderState state, ref int consumed)
    {
        json.Write(line);
        json.Write("\n"u8);
        var reader = new Utf8JsonReader(json.WrittenSpan[consumed..], isFinalBlock: false, state);
        try
        {
            while (reader.Read())
            {
                if (reader is { CurrentDepth: 0, TokenType: JsonTokenType.EndObject or JsonTokenType.EndArray })
                {
                    return true;
                }
            }
        }
        catch (JsonException)
        {
            return true;
        }

        state = reader.CurrentState;
        consumed += (int)reader.BytesConsumed;
        return false;
    }
}
