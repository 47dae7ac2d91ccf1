using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>Why a compressed batch did not become a plain one.</summary>
internal enum DecompressFault
{
    /// <summary>It did.</summary>
    None,

    /// <summary>A number that no codec has.</summary>
    UnknownCode,

    /// <summary>The bytes do not inflate.</summary>
    Damaged,

    /// <summary>There is more in it than a batch may have.</summary>
    TooLarge,

    /// <summary>What comes out is not what the header says.</summary>
    BadEntries,
}

/// <summary>
/// Makes the plain batch of a compressed one: the same header but for compression, length and checksum, and the entries, checked. Total, and
/// bounded: no claim of the bytes makes it take more memory than <see cref="Limits.BatchBytesMax"/>.
/// </summary>
internal sealed class BatchDecompressor(Codecs codecs)
{
    private const int EntriesBytesMax = Limits.BatchBytesMax - BatchHeader.Bytes;
    private const int GuessBytesMin = 64 * 1024;
    private const int GuessFactor = 4;

    /// <summary>
    /// What a whole compressed batch claims to have as a plain one, header included; a guess when it does not say, its own size when no codec has its
    /// number. Never less than that.
    /// </summary>
    public int ClaimedBytes(ReadOnlySpan<byte> batch, in BatchHeader header) => codecs.Find(header.Compression) is { } codec
        ? Math.Max(batch.Length, BatchHeader.Bytes + EntriesRoom(batch[BatchHeader.Bytes..], codec))
        : batch.Length;

    /// <summary>Whether a batch like this can be inflated here.</summary>
    public bool CanInflate(in BatchHeader header) => codecs.Find(header.Compression) is not null;

    /// <summary>Whether the batch inflates to the entries that its header counts.</summary>
    public bool Inflates(ReadOnlySpan<byte> batch, in BatchHeader header)
    {
        using RecordBuffer room = new();
        return TryDecompress(batch, header, room) == DecompressFault.None;
    }

    /// <summary>
    /// Adds the plain batch to <paramref name="into"/>, which is as before when there is a fault. The checksums of <paramref name="batch"/> are good.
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
    /// As <see cref="TryDecompress"/>, for a look at the entries: they are not checked, and the plain batch has no checksum. It lies in
    /// <paramref name="room"/>, which has no record more than before.
    /// </summary>
    public DecompressFault TryDecompressUnchecked(ReadOnlySpan<byte> batch, in BatchHeader header, RecordBuffer room, out Span<byte> plain)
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

        int bytes = EntriesRoom(compressed, codec);
        while (true)
        {
            Span<byte> into = room.Reserve(BatchHeader.Bytes + bytes);
            switch (codec.Decompress(compressed, into[BatchHeader.Bytes..], out int written))
            {
                case DecompressStatus.Done:
                    plain = into[..(BatchHeader.Bytes + written)];
                    (header with { Attributes = header.PlainAttributes, BatchLength = plain.Length - BatchHeader.UncountedBytes }).Write(plain);
                    return DecompressFault.None;
                case DecompressStatus.TooSmall when bytes < EntriesBytesMax:
                    bytes = (int)Math.Min(bytes * (long)GuessFactor, EntriesBytesMax);
                    break;
                case DecompressStatus.TooSmall:
                    return DecompressFault.TooLarge;
                default:
                    return DecompressFault.Damaged;
            }
        }
    }

    private static int EntriesRoom(ReadOnlySpan<byte> compressed, ICodec codec) => (int)Math.Min(
        codec.ClaimedBytes(compressed) ?? Math.Max((long)compressed.Length * GuessFactor, GuessBytesMin), EntriesBytesMax);
}
