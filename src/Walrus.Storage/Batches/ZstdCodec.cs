using Walrus.Storage.Format;
using ZstdSharp;
using ZstdSharp.Unsafe;

namespace Walrus.Storage.Batches;

/// <summary>Zstandard (RFC 8878). Each batch is one frame that includes the content size.</summary>
internal sealed class ZstdCodec : ICodec, IDisposable
{
    private readonly CodecPool<Compressor> _deflating = new(static () => new Compressor());
    private readonly CodecPool<Decompressor> _inflating = new(static () => new Decompressor());

    /// <inheritdoc/>
    public CompressionCode Code => CompressionCode.Zstd;

    /// <inheritdoc/>
    public int Compress(ReadOnlySpan<byte> plain, Span<byte> into, int level)
    {
        Compressor compressor = _deflating.Take();
        try
        {
            compressor.Level = level;
            return !into.IsEmpty && compressor.TryWrap(plain, into, out int written) ? written : 0;
        }
        finally
        {
            _deflating.Return(compressor);
        }
    }

    /// <inheritdoc/>
    public unsafe long? ClaimedBytes(ReadOnlySpan<byte> compressed)
    {
        const ulong Unreadable = ulong.MaxValue - 1; // ZSTD_CONTENTSIZE_ERROR. The only larger value is ZSTD_CONTENTSIZE_UNKNOWN.
        fixed (byte* frame = compressed)
        {
            ulong bytes = Methods.ZSTD_getFrameContentSize(frame, (nuint)compressed.Length);
            return bytes >= Unreadable ? null : (long)Math.Min(bytes, long.MaxValue);
        }
    }

    /// <inheritdoc/>
    public DecompressStatus Decompress(ReadOnlySpan<byte> compressed, Span<byte> into, out int written)
    {
        written = 0;
        if (compressed.IsEmpty)
        {
            return DecompressStatus.Damaged;
        }

        Decompressor decompressor = _inflating.Take();
        try
        {
            return decompressor.TryUnwrap(compressed, into, out written) ? DecompressStatus.Done : DecompressStatus.TooSmall;
        }
        catch (ZstdException)
        {
            return DecompressStatus.Damaged;
        }
        finally
        {
            _inflating.Return(decompressor);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _deflating.Dispose();
        _inflating.Dispose();
    }
}
