using System.Text;
using System.Text.Unicode;

namespace Walrus.Protocol;

/// <summary>
/// Remembers the names that a connection uses, so that parsing a warm command makes no string. A fixed number of places, each
/// overwritten by the next name that falls on it: bounded whatever a client sends. Not for concurrent use: one per connection.
/// </summary>
public sealed class TopicNameCache
{
    // A power of two; a connection that uses more names than this makes one short string per miss, which is harmless.
    private const int Places = 64;

    private readonly TopicName[] _names = new TopicName[Places];

    /// <summary>False when the bytes are no topic name (internal names are names).</summary>
    public bool TryGet(ReadOnlySpan<byte> bytes, out TopicName name)
    {
        ref TopicName place = ref _names[PlaceOf(bytes)];
        if (!bytes.IsEmpty && Spell(bytes, place.Value))
        {
            name = place;
            return true;
        }

        if (!TryParse(bytes, out name))
        {
            return false;
        }

        place = name;
        return true;
    }

    internal static bool TryParse(ReadOnlySpan<byte> bytes, out TopicName name)
    {
        // Checked before a string is made: a hostile name may be as long as a frame.
        if (bytes.Length > Limits.NameCharsMax || !Utf8.IsValid(bytes))
        {
            name = default;
            return false;
        }

        return TopicName.TryParse(Encoding.UTF8.GetString(bytes), out name);
    }

    /// <summary>Only a name outside ASCII has more bytes than characters, and has to be encoded for the comparison.</summary>
    private static bool Spell(ReadOnlySpan<byte> bytes, string name) => bytes.Length == name.Length ? Ascii.Equals(bytes, name) : SpellWide(bytes, name);

    private static bool SpellWide(ReadOnlySpan<byte> bytes, string name)
    {
        Span<byte> encoded = stackalloc byte[Limits.NameCharsMax];
        return Encoding.UTF8.TryGetBytes(name, encoded, out int count) && bytes.SequenceEqual(encoded[..count]);
    }

    private static int PlaceOf(ReadOnlySpan<byte> bytes)
    {
        uint hash = (uint)bytes.Length;
        foreach (byte value in bytes[^Math.Min(bytes.Length, 16)..])
        {
            hash = (hash * 31) + value;
        }

        return (int)((hash ^ (hash >> 6)) % Places);
    }
}
