namespace Walrus.Cli.Import;

/// <summary>What the first line shows about an input that is not decoded. The default value keeps every byte.</summary>
internal readonly record struct SourceForm(bool IsUtf16, bool HasMark, bool EndsWithReturn, bool HasReturnWithin)
{
    /// <summary>True if line feeds do not separate the records: in UTF-16, a JSON document, or text with only carriage returns.</summary>
    public bool NeedsConversion { get; init; }

    private static ReadOnlySpan<byte> Mark => "\uFEFF"u8;

    /// <summary>Takes the first line without its line feed.</summary>
    public static SourceForm Of(ReadOnlySpan<byte> line) => new(
        IsUtf16: line is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] or [not 0, 0, not 0, 0, ..] or [0, not 0, 0, not 0, ..],
        HasMark: line.StartsWith(Mark),
        EndsWithReturn: line is [.., (byte)'\r'],
        HasReturnWithin: line.TrimEnd((byte)'\r').Contains((byte)'\r'));

    /// <summary>Returns null if the head is too short to decide.</summary>
    public static SourceForm? Find(InputHead head, bool findsJson)
    {
        var end = head.Bytes.Span.IndexOf((byte)'\n');
        if (end < 0 && !head.IsFinal)
        {
            return null;
        }

        var form = Of(end < 0 ? head.Bytes.Span : head.Bytes.Span[..end]);
        var text = head with { Bytes = head.Bytes[(form.HasMark ? Mark.Length : 0)..] };
        if ((findsJson ? JsonDocuments.IsDocument(text) : false) is not { } isDocument)
        {
            return null;
        }

        return form with { NeedsConversion = isDocument || form.IsUtf16 || (form.HasReturnWithin && end < 0) };
    }

    /// <summary>Removes the byte order mark, and the carriage return of a line in a file whose first line ends with CRLF.</summary>
    public ReadOnlyMemory<byte> Trim(ReadOnlyMemory<byte> line, bool isFirst)
    {
        if (isFirst && HasMark)
        {
            line = line[Mark.Length..];
        }

        return EndsWithReturn && line.Span is [.., (byte)'\r'] ? line[..^1] : line;
    }
}
