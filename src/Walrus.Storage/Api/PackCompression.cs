using System.Globalization;

namespace Walrus.Storage;

/// <summary>The compression codec for packs, the immutable data files into which the journal is archived.</summary>
public enum PackCodec
{
    /// <summary>No compression.</summary>
    None,

    /// <summary>The default codec, zstd.</summary>
    Auto,

    /// <summary>Zstandard, which has the best trade-off between compression ratio and speed.</summary>
    Zstd,

    /// <summary>LZ4: the fastest.</summary>
    Lz4,

    /// <summary>gzip.</summary>
    Gzip,

    /// <summary>Brotli. Kafka's record format has no codec id for it, so other tools cannot read such batches.</summary>
    Brotli,
}

/// <summary>
/// Compression settings for new packs, the immutable data files into which the journal is archived. Existing packs stay readable with any
/// setting. If archiving falls behind, packs are written uncompressed to avoid slowing appends.
/// </summary>
public sealed record PackCompression
{
    private PackCompression(PackCodec codec, int? level)
    {
        Codec = codec;
        Level = level;
    }

    /// <summary>No compression: the default.</summary>
    public static PackCompression None { get; } = new(PackCodec.None, level: null);

    /// <summary>The default codec, zstd.</summary>
    public static PackCompression Auto { get; } = new(PackCodec.Auto, level: null);

    /// <summary>The codec.</summary>
    public PackCodec Codec { get; }

    /// <summary>The codec's compression level, or null for the default.</summary>
    public int? Level { get; }

    /// <summary>
    /// Creates settings for a codec and a compression level. A null level selects the codec's default. The valid levels are 1 to 19 for
    /// zstd, 0 to 12 for lz4, 1 to 9 for gzip and 0 to 11 for brotli.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The codec has no such level.</exception>
    public static PackCompression Of(PackCodec codec, int? level = null) =>
        TryMake(codec, level, out PackCompression made)
            ? made
            : throw new ArgumentOutOfRangeException(nameof(level), level, $"The compression level is not valid for {codec}.");

    /// <summary>
    /// Parses <c>none</c>, <c>auto</c>, <c>zstd</c>, <c>lz4</c>, <c>gzip</c> or <c>brotli</c>. A codec may have a level, as in
    /// <c>zstd:6</c>.
    /// </summary>
    public static bool TryParse(string? text, out PackCompression compression)
    {
        compression = None;
        return text?.Split(':') switch
        {
            [var name] => CodecOf(name) is { } codec && TryMake(codec, level: null, out compression),
            [var name, var number] => CodecOf(name) is { } codec
                && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int level)
                && TryMake(codec, level, out compression),
            _ => false,
        };
    }

    /// <summary>Formats the codec and level as text that <see cref="TryParse"/> accepts.</summary>
    public override string ToString()
    {
        string name = Codec.ToString().ToLowerInvariant();
        return Level is { } level ? string.Create(CultureInfo.InvariantCulture, $"{name}:{level}") : name;
    }

    private static PackCodec? CodecOf(string name) => name switch
    {
        "none" => PackCodec.None,
        "auto" => PackCodec.Auto,
        "zstd" => PackCodec.Zstd,
        "lz4" => PackCodec.Lz4,
        "gzip" => PackCodec.Gzip,
        "brotli" => PackCodec.Brotli,
        _ => null,
    };

    private static bool TryMake(PackCodec codec, int? level, out PackCompression made)
    {
        (int min, int max) = codec switch
        {
            PackCodec.Zstd => (1, 19),
            PackCodec.Lz4 => (0, 12),
            PackCodec.Gzip => (1, 9),
            PackCodec.Brotli => (0, 11),
            _ => (0, -1),
        };
        made = new PackCompression(codec, level);
        return Enum.IsDefined(codec) && (level is null || (level >= min && level <= max));
    }
}
