using System.Text;
using System.Text.Unicode;

namespace Walrus.Protocol;

/// <summary>
/// A fixed-size, direct-mapped cache of topic names, which avoids a string allocation per request. Thread-safe, because each slot is one
/// reference that is read once.
/// </summary>
internal sealed class TopicNameCache
{
    private const int PlacesByDefault = 64;

    private readonly TopicName[] _names;

    /// <summary>Creates a cache that is sized for the topics of one connection.</summary>
    public TopicNameCache()
        : this(PlacesByDefault)
    {
    }

    /// <summary>Creates a cache with <paramref name="places"/> slots.</summary>
    public TopicNameCache(int places)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(places);
        _names = new TopicName[places];
    }

    /// <summary>
    /// Returns the cached name for the UTF-8 bytes, or parses and caches it. Returns false if the bytes are not a valid topic name. The
    /// names of internal topics are valid.
    /// </summary>
    public bool TryGet(ReadOnlySpan<byte> bytes, out TopicName name)
    {
        ref TopicName place = ref _names[PlaceOf(bytes)];
        name = place;
        if (!bytes.IsEmpty && Spell(bytes, name.Value))
        {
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
        // Check the length before allocating a string, because a malicious name can be as long as a frame.
        if (bytes.Length > NameRules.CharsMax || !Utf8.IsValid(bytes))
        {
            name = default;
            return false;
        }

        return TopicName.TryParse(Encoding.UTF8.GetString(bytes), out name);
    }

    /// <summary>Whether the bytes are the UTF-8 encoding of the name. Only a non-ASCII name has to be encoded for the comparison.</summary>
    private static bool Spell(ReadOnlySpan<byte> bytes, string name) =>
        bytes.Length == name.Length ? Ascii.Equals(bytes, name) : SpellWide(bytes, name);

    private static bool SpellWide(ReadOnlySpan<byte> bytes, string name)
    {
        Span<byte> encoded = stackalloc byte[NameRules.CharsMax];
        return Encoding.UTF8.TryGetBytes(name, encoded, out int count) && bytes.SequenceEqual(encoded[..count]);
    }

    private int PlaceOf(ReadOnlySpan<byte> bytes)
    {
        uint hash = (uint)bytes.Length;
        foreach (byte value in bytes[^Math.Min(bytes.Length, 16)..])
        {
            hash = (hash * 31) + value;
        }

        return (int)((hash ^ (hash >> 6)) % (uint)_names.Length);
    }
}
