using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>The codec and compression level for new packs (immutable data files), with defaults resolved.</summary>
internal readonly record struct CodecChoice(CompressionCode Code, int Level)
{
    /// <summary>Default zstd compression level.</summary>
    public const int ZstdLevelDefault = 1;

    /// <summary>Default Brotli compression level.</summary>
    public const int BrotliLevelDefault = 1;

    private const int GzipLevel = 1;

    public static CodecChoice Of(PackCompression asked) => asked.Codec switch
    {
        PackCodec.None => new CodecChoice(CompressionCode.None, 0),
        PackCodec.Gzip => new CodecChoice(CompressionCode.Gzip, asked.Level ?? GzipLevel),
        PackCodec.Brotli => new CodecChoice(CompressionCode.Brotli, asked.Level ?? BrotliLevelDefault),
        PackCodec.Lz4 => new CodecChoice(CompressionCode.Lz4, asked.Level ?? 0),
        _ => new CodecChoice(CompressionCode.Zstd, asked.Level ?? ZstdLevelDefault),
    };
}
