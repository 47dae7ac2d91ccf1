using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

internal enum DecompressFault
{
    None,

    /// <summary>The codec id is unknown.</summary>
    UnknownCode,

    /// <summary>The compressed data is corrupt.</summary>
    Damaged,

    /// <summary>The output exceeds the maximum batch size.</summary>
    TooLarge,

    /// <summary>The entries do not match the batch header.</summary>
    BadEntries,
}

/// <summary>Decompresses and validates untrusted batches. Output is limited to <see cref="BatchLimits.BytesMax"/>.</summary>
internal sealed class BatchDecompressor(Codecs codecs)
{
    private const int EntriesBytesMax = BatchLimits.BytesMax - BatchHeader.Bytes;
    private const int GuessBytesMin = 64 * 1024;
    private const int GuessFactor = 4;

    /// <summary>
    /// Returns the batch's uncompressed size as declared in the compressed data, or an estimate if none is declared. The result is never
    /// less than the compressed size.
    /// </summary>
    public int ClaimedBytes(ReadOnlySpan<byte> batch, in BatchHeader header) => codecs.Find(header.Compression) is { } codec
        ? Math.Max(batch.Length, BatchHeader.Bytes + EntriesRoom(batch[BatchHeader.Bytes..], codec, GuessBytesMin))
        : batch.Length;

    /// <summary>True if the batch's codec is supported.</summary>
    public bool CanInflate(in BatchHeader header) => codecs.Find(header.Compression) is not null;

    /// <summary>True if the batch decompresses and its entries match the header.</summary>
    public bool Inflates(ReadOnlySpan<byte> batch, in BatchHeader header)
    {
        using RecordBuffer room = new();
        return TryDecompress(batch, header, room) == DecompressFault.None;
    }

    /// <summary>
    /// Appends the decompressed batch to <paramref name="into"/>, which is unchanged on failure. The caller must have verified the CRC.
    /// </summary>
    public DecompressFault TryDecompress(ReadOnlySpan<byte> batch, in BatchHeader header, RecordBuffer into)
    {
        DecompressFault fault = TryDecompressUnchecked(batch, header, into, out Span<byte> plain);
        if (fault != DecompressFault.None)
        {
            return fault;
        }

        BatchHeader.WriteCrc(plain, Crc32C.Compute(plain[BatchHeader.PrefixBytes..]));
        BatchReader reader = new(plain);
        while (reader.MoveNext())
        {
        }

        if (reader.IsMalformed)
        {
            return DecompressFault.BadEntries;
        }

        into.Commit(plain.Length);
        return DecompressFault.None;
    }

    /// <summary>
    /// Decompresses a batch into the free space of <paramref name="room"/>, without committing it to that buffer. Does not validate the
    /// entries or compute a CRC. If the batch declares no size, the first attempt has at least <paramref name="guessBytes"/> of space.
    /// </summary>
    public DecompressFault TryDecompressUnchecked(
        ReadOnlySpan<byte> batch, in BatchHeader header, RecordBuffer room, out Span<byte> plain, int guessBytes = GuessBytesMin) =>
        Decompress(batch, header, room, out plain, guessBytes, isStrict: false);

    /// <summary>Like <see cref="TryDecompressUnchecked"/>, but with <see cref="ICodec.DecompressStrictly"/>.</summary>
    public DecompressFault TryDecompressStrictly(ReadOnlySpan<byte> batch, in BatchHeader header, RecordBuffer room, out Span<byte> plain)
    {
        // A producer need not declare the size, and a guess that is too small doubles the work. This is librdkafka's default batch.size.
        const int GuessBytes = 1_000_000;
        return Decompress(batch, header, room, out plain, GuessBytes, isStrict: true);
    }

    private DecompressFault Decompress(
        ReadOnlySpan<byte> batch, in BatchHeader header, RecordBuffer room, out Span<byte> plain, int guessBytes, bool isStrict)
    {
        plain = default;
        if (codecs.Find(header.Compression) is not { } codec)
        {
            return DecompressFault.UnknownCode;
        }

        ReadOnlySpan<byte> compressed = batch[BatchHeader.Bytes..];
        if (codec.ClaimedBytes(compressed) > EntriesBytesMax)
        {
            return DecompressFault.TooLarge;
        }

        int bytes = EntriesRoom(compressed, codec, guessBytes);
        while (true)
        {
            Span<byte> into = room.Reserve(BatchHeader.Bytes + bytes);
            DecompressStatus status = isStrict
                ? codec.DecompressStrictly(compressed, into[BatchHeader.Bytes..], out int written)
                : codec.Decompress(compressed, into[BatchHeader.Bytes..], out written);
            switch (status)
            {
                case DecompressStatus.Done:
                    plain = into[..(BatchHeader.Bytes + written)];
                    (header with { Attributes = header.PlainAttributes, BatchLength = plain.Length - BatchHeader.UncountedBytes })
                        .Write(plain);
                    return DecompressFault.None;
                case DecompressStatus.TooSmall when bytes < EntriesBytesMax:
                    // The declared size covers only one zstd frame or gzip member, and may be 0.
                    bytes = (int)Math.Clamp(bytes * (long)GuessFactor, GuessBytesMin, EntriesBytesMax);
                    break;
                case DecompressStatus.TooSmall:
                    return DecompressFault.TooLarge;
                default:
                    return DecompressFault.Damaged;
            }
        }
    }

    private static int EntriesRoom(ReadOnlySpan<byte> compressed, ICodec codec, int guessBytes) => (int)Math.Min(
        codec.ClaimedBytes(compressed) ?? Math.Max((long)compressed.Length * GuessFactor, guessBytes), EntriesBytesMax);
}
