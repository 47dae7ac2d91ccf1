using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Walrus.Cli.Common;
using Walrus.Cli.Terminal;
using Walrus.Client;

namespace Walrus.Cli.Records;

/// <summary>A record that was read, with its position.</summary>
internal readonly record struct ConsumedRecord(string Topic, int Partition, long Offset, EntryData Data);

/// <summary>The format string of <c>consume</c>. Its placeholders are those of rpk and kcat.</summary>
internal sealed partial class RecordFormat
{
    public const string Syntax = "%v value, %k key, %h headers, %t topic, %p partition, %o offset, %d timestamp, %V and %K sizes, "
        + @"\n, \t. %v and %k take {hex}, {base64} or {int}, and %d takes {iso}";

    private readonly Action<ByteOutput, ConsumedRecord>[] _parts;

    /// <summary>Parses a format string.</summary>
    /// <exception cref="CliException">The format has an unknown placeholder.</exception>
    public RecordFormat(string format) => _parts = [.. Tokens().Matches(format).Select(static token => PartOf(token.Value))];

    public void Write(ByteOutput output, ConsumedRecord record)
    {
        foreach (var part in _parts)
        {
            part(output, record);
        }
    }

    private static Action<ByteOutput, ConsumedRecord> PartOf(string token) => token switch
    {
        "%t" => static (output, record) => output.Write(record.Topic),
        "%p" => Number(static record => record.Partition),
        "%o" => Number(static record => record.Offset),
        "%d" or "%T" => Number(static record => record.Data.Timestamp?.UnixMilliseconds ?? -1),
        "%d{iso}" or "%T{iso}" => static (output, record) =>
            output.Write(record.Data.Time?.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)),
        "%K" => Number(static record => record.Data.Key?.Length ?? -1),
        "%V" or "%S" => Number(static record => record.Data.Value?.Length ?? -1),
        "%h" => WriteHeaders,
        ['%', 'k', .. var encoding] => Bytes(token, encoding, static data => data.Key),
        ['%', 'v' or 's', .. var encoding] => Bytes(token, encoding, static data => data.Value),
        "%%" => Literal("%"),
        ['%', ..] => throw Unknown(token),
        _ => Literal(token switch { @"\n" => "\n", @"\r" => "\r", @"\t" => "\t", @"\\" => @"\", _ => token }),
    };

    private static Action<ByteOutput, ConsumedRecord> Literal(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return (output, _) => output.Write(bytes);
    }

    private static Action<ByteOutput, ConsumedRecord> Number(Func<ConsumedRecord, long> select) =>
        (output, record) => output.Write(select(record).ToString(CultureInfo.InvariantCulture));

    private static Action<ByteOutput, ConsumedRecord> Bytes(string token, string encoding, Func<EntryData, ReadOnlyMemory<byte>?> select)
    {
        Func<ReadOnlyMemory<byte>, string>? encode = encoding switch
        {
            "" => null,
            "{hex}" => static bytes => Convert.ToHexStringLower(bytes.Span),
            "{base64}" => static bytes => Convert.ToBase64String(bytes.Span),
            "{int}" => Integer,
            _ => throw Unknown(token),
        };
        return encode is null
            ? (output, record) => output.Write(select(record.Data).GetValueOrDefault().Span)
            : (output, record) => output.Write(encode(select(record.Data).GetValueOrDefault()));
    }

    /// <summary>
    /// Formats bytes as a big-endian integer, as Kafka's serializers write it. Uses hex unless the length is 0, 2, 4 or 8.
    /// </summary>
    private static string Integer(ReadOnlyMemory<byte> bytes) => bytes.Length switch
    {
        0 => "",
        sizeof(short) => BinaryPrimitives.ReadInt16BigEndian(bytes.Span).ToString(CultureInfo.InvariantCulture),
        sizeof(int) => BinaryPrimitives.ReadInt32BigEndian(bytes.Span).ToString(CultureInfo.InvariantCulture),
        sizeof(long) => BinaryPrimitives.ReadInt64BigEndian(bytes.Span).ToString(CultureInfo.InvariantCulture),
        _ => "0x" + Convert.ToHexStringLower(bytes.Span),
    };

    private static void WriteHeaders(ByteOutput output, ConsumedRecord record)
    {
        foreach (var (index, (name, value)) in record.Data.Headers.Index())
        {
            output.Write(index == 0 ? $"{name}=" : $",{name}=");
            output.Write(value is { } bytes ? bytes.Span : "NULL"u8);
        }
    }

    private static CliException Unknown(string token) => new(ExitCode.Usage, $"--format: '{token}' is not a placeholder: use {Syntax}");

    [GeneratedRegex(@"%[kvsdT]\{[a-z0-9]+\}|%.?|\\[nrt\\]|.[^%\\]*", RegexOptions.Singleline, Timeout.Infinite)]
    private static partial Regex Tokens();
}
