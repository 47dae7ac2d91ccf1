using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Http.Api;

/// <summary>The parts of a record that a search looks at.</summary>
[Flags]
internal enum EntryFields
{
    None = 0,
    Key = 1,
    Header = 2,
    Value = 4,
    All = Key | Header | Value,
}

/// <summary>Selects the records that contain <paramref name="text"/> and are not newer than <paramref name="until"/> (Unix ms).</summary>
internal sealed class EntryFilter(string? text, EntryFields fields = EntryFields.All, long until = long.MaxValue)
{
    private readonly byte[] _sought = Encoding.UTF8.GetBytes(text ?? "");
    private readonly long? _integer = ParseInteger(text);

    /// <summary>Reads the parameters <c>contains</c>, <c>in</c> and <c>until</c>.</summary>
    /// <exception cref="ApiException">A parameter is invalid.</exception>
    public static EntryFilter Of(ApiCall call) => new(
        call.Parameter("contains"),
        call.Parameter("in") switch
        {
            null => EntryFields.All,
            "key" => EntryFields.Key,
            "header" => EntryFields.Header,
            "value" => EntryFields.Value,
            var other => throw new ApiException(400, $"the parameter 'in' must be 'key', 'header' or 'value', not '{other}'"),
        },
        call.Parameter("until") is not { } until ? long.MaxValue
            : ParseInteger(until) ?? throw new ApiException(400, $"until: '{until}' is not a Unix timestamp in milliseconds"));

    public bool Matches(Entry entry, DecodedEntry decoded = default) => entry.Timestamp.UnixMilliseconds <= until
        && (text is null
            || (fields.HasFlag(EntryFields.Value) && Contains(decoded.Value?.Json ?? entry.Value))
            || (fields.HasFlag(EntryFields.Key) && entry.Key is { } key && (Contains(decoded.Key?.Json ?? key) || IsInteger(key.Span)))
            || (fields.HasFlag(EntryFields.Header) && HasHeader(entry)));

    private static long? ParseInteger(string? text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) ? number : null;

    private bool Contains(ReadOnlyMemory<byte>? bytes) => bytes.GetValueOrDefault().Span.IndexOf(_sought) >= 0;

    /// <summary>
    /// Whether the key equals the search text as a 4-byte or 8-byte big-endian integer, which is how Kafka's serializers write integers.
    /// </summary>
    private bool IsInteger(ReadOnlySpan<byte> key) =>
        (key.Length == sizeof(int) && BinaryPrimitives.ReadInt32BigEndian(key) == _integer)
        || (key.Length == sizeof(long) && BinaryPrimitives.ReadInt64BigEndian(key) == _integer);

    private bool HasHeader(Entry entry)
    {
        foreach (EntryHeader header in entry.Headers)
        {
            if (header.Name.Contains(text!, StringComparison.Ordinal) || Contains(header.Value))
            {
                return true;
            }
        }

        return false;
    }
}
