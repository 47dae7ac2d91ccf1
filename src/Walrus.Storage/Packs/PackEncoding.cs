using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>Holds the compression settings and state for writing packs.</summary>
internal sealed class PackEncoding(Codecs codecs, CodecChoice choice, Func<PackPressure> pressure, StorageLog log)
{
    /// <summary>
    /// Maximum uncompressed size of a record batch formed by joining small batches while writing a compressed data file. Kept small because
    /// every read decompresses a whole batch.
    /// </summary>
    public const int PackJoinedBytesMax = 256 * 1024;

    /// <summary>Maximum size of a record batch formed by joining small batches while writing an uncompressed data file.</summary>
    public const int JoinedPlainBytesMax = 64 * 1024;

    private readonly BatchDecompressor _decompressor = new(codecs);
    private bool _isDistrusted;

    /// <summary>
    /// True if the next batch should be compressed. Checked for each batch, because the archiving backlog can grow while a file is written.
    /// </summary>
    public bool MayCompress => choice.Code != CompressionCode.None && !_isDistrusted && CompressionPolicy.HasTime(pressure());

    /// <summary>The maximum uncompressed size of a merged batch.</summary>
    public static int JoinedBytesMax(bool compresses) => compresses ? PackJoinedBytesMax : JoinedPlainBytesMax;

    /// <summary>Creates a compressor, or returns null if compression is off. The caller disposes it.</summary>
    public BatchCompressor? NewCompressor() => codecs.Find(choice.Code) is { } codec ? new BatchCompressor(codec, choice.Level) : null;

    /// <summary>Returns a batch's declared uncompressed size.</summary>
    public int PlainBytes(ReadOnlySpan<byte> batch, in BatchHeader header) => _decompressor.ClaimedBytes(batch, header);

    /// <summary>Returns an uncompressed batch with the entries below <paramref name="end"/>. At least one must exist.</summary>
    /// <exception cref="StoreCorruptException">Its entries cannot be read.</exception>
    public byte[] Before(ReadOnlySpan<byte> batch, in BatchHeader header, Offset end, in BatchLocation at)
    {
        using RecordBuffer records = new();
        return BatchSlicer.TrySlice(PackDecompression.Plain(_decompressor, batch, header, records, at), header.BaseOffset, end)
            ?? throw new StoreCorruptException(at.Path, at.Position, "the entries of a batch cannot be read", at.Topic, header.BaseOffset);
    }

    /// <summary>
    /// Disables compression until the store is reopened. Called when a compressed batch did not decompress to its original bytes.
    /// </summary>
    public void Distrust()
    {
        _isDistrusted = true;
        log.CodecDistrusted(choice.Code);
    }
}
