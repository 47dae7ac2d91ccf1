using System.Buffers.Binary;
using Walrus.Storage.Format;
using ZstdSharp;

namespace Walrus.Storage.Batches;

/// <summary>Zstandard (RFC 8878), one frame for each batch, which says its content's size.</summary>
internal sealed class ZstdCodec : ICodec, IDisposable
{
    private const uint FrameMagic = 0xFD2FB528;

    private readonly CodecPool<Compressor> _deflating = new(static () => new Compressor());
    private readonly CodecPool<Decompressor> _inflating = new(static () => new Decompressor());

    private static ReadOnlySpan<byte> DictionaryBytes => [0, 1, 2, 4];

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
    public long? ClaimedBytes(ReadOnlySpan<byte> compressed)
    {
        const int descriptorAt = sizeof(uint);
        if (compressed.Length <= descriptorAt || BinaryPrimitives.ReadUInt32LittleEndian(compressed) != FrameMagic)
        {
            return null;
        }

        byte descriptor = compressed[descriptorAt];
        bool isSingleSegment = (descriptor & 0b10_0000) != 0;
        int size = (descriptor >> 6) switch
        {
            0 => isSingleSegment ? 1 : 0,
            1 => sizeof(ushort),
            2 => sizeof(uint),
            _ => sizeof(ulong),
        };
        int at = descriptorAt + 1 + (isSingleSegment ? 0 : 1) + DictionaryBytes[descriptor & 0b11];
        return size == 0 || compressed.Length < at + size ? null : size switch
        {
            1 => compressed[at],
            sizeof(ushort) => BinaryPrimitives.ReadUInt16LittleEndian(compressed[at..]) + 256L,
            sizeof(uint) => BinaryPrimitives.ReadUInt32LittleEndian(compressed[at..]),
            _ => (long)Math.Min(BinaryPrimitives.ReadUInt64LittleEndian(compressed[at..]), long.MaxValue),
        };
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
