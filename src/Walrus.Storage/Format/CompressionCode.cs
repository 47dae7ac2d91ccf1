namespace Walrus.Storage.Format;

/// <summary>
/// The lowest three bits of a batch's attributes: how its entries are compressed. 0 to 4 are Kafka's
/// (https://kafka.apache.org/documentation/#recordbatch); Kafka uses none above, and 7 is ours.
/// </summary>
internal enum CompressionCode
{
    None = 0,

    /// <summary>RFC 1952.</summary>
    Gzip = 1,

    /// <summary>Snappy blocks in the framing of snappy-java, or one bare block. Read, never written.</summary>
    Snappy = 2,

    /// <summary>The LZ4 frame format.</summary>
    Lz4 = 3,

    /// <summary>RFC 8878.</summary>
    Zstd = 4,

    /// <summary>A Walrus extension: the uncompressed size (big-endian i32), then an RFC 7932 stream.</summary>
    Brotli = 7,
}
