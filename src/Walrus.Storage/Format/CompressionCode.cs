namespace Walrus.Storage.Format;

/// <summary>
/// The compression codec ID, stored in the lowest three bits of a batch's attributes. Kafka defines only 0 to 4
/// (https://kafka.apache.org/documentation/#recordbatch). 7 is a Walrus extension.
/// </summary>
internal enum CompressionCode
{
    None = 0,

    /// <summary>RFC 1952.</summary>
    Gzip = 1,

    /// <summary>
    /// Snappy blocks in the framing of snappy-java, or one bare block. Walrus decompresses Snappy, but never compresses with it.
    /// </summary>
    Snappy = 2,

    /// <summary>The LZ4 frame format.</summary>
    Lz4 = 3,

    /// <summary>RFC 8878.</summary>
    Zstd = 4,

    /// <summary>A Walrus extension: the uncompressed size (big-endian i32), then an RFC 7932 stream.</summary>
    Brotli = 7,
}
