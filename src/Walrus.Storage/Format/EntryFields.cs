using System.Text;

namespace Walrus.Storage.Format;

/// <summary>
/// Parses an entry's length-prefixed fields: key, value and headers (https://kafka.apache.org/documentation/#record). A field is a varint
/// length (-1 for null) followed by the bytes. A header is two fields: a non-null UTF-8 name and a value.
/// </summary>
internal static class EntryFields
{
    private const int NullLength = -1;

    /// <summary>Consumes one length-prefixed field. Returns false if it is invalid or truncated.</summary>
    public static bool TryReadField(scoped ref ReadOnlySpan<byte> rest, out bool isPresent, out ReadOnlySpan<byte> bytes)
    {
        isPresent = false;
        bytes = default;
        if (!VarInt.TryRead(rest, out long length, out int consumed) || length < NullLength || length > rest.Length - consumed)
        {
            return false;
        }

        rest = rest[consumed..];
        if (length != NullLength)
        {
            isPresent = true;
            bytes = rest[..(int)length];
            rest = rest[(int)length..];
        }

        return true;
    }

    /// <summary>True if <paramref name="bytes"/> holds exactly <paramref name="count"/> well-formed entry headers.</summary>
    public static bool AreHeaders(ReadOnlySpan<byte> bytes, int count)
    {
        for (int i = 0; i < count; i++)
        {
            if (!TryReadField(ref bytes, out bool hasName, out _) || !hasName || !TryReadField(ref bytes, out _, out _))
            {
                return false;
            }
        }

        return bytes.IsEmpty;
    }

    /// <summary>True if validated headers include this ASCII name, in any letter case.</summary>
    public static bool HasHeader(ReadOnlySpan<byte> bytes, int count, string name)
    {
        for (int i = 0; i < count; i++)
        {
            TryReadField(ref bytes, out _, out ReadOnlySpan<byte> found);
            if (Ascii.EqualsIgnoreCase(found, name))
            {
                return true;
            }

            TryReadField(ref bytes, out _, out _);
        }

        return false;
    }

    /// <summary>Returns a copy of the field's bytes, or null if the field is null.</summary>
    public static ReadOnlyMemory<byte>? ToOptional(bool isPresent, ReadOnlySpan<byte> bytes) =>
        isPresent ? bytes.ToArray() : default(ReadOnlyMemory<byte>?);

    /// <summary>Copies validated headers. Invalid UTF-8 in names becomes U+FFFD.</summary>
    public static IReadOnlyList<EntryHeader> ToHeaders(ReadOnlySpan<byte> bytes, int count)
    {
        if (count == 0)
        {
            return [];
        }

        EntryHeader[] headers = new EntryHeader[count];
        for (int i = 0; i < count; i++)
        {
            TryReadField(ref bytes, out _, out ReadOnlySpan<byte> name);
            TryReadField(ref bytes, out bool hasValue, out ReadOnlySpan<byte> value);
            headers[i] = new EntryHeader(Encoding.UTF8.GetString(name), ToOptional(hasValue, value));
        }

        return headers;
    }
}
