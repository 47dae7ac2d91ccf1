using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>How <see cref="BatchCompressor.TryCompressBatch"/> ended.</summary>
internal enum CompressStatus
{
    /// <summary>There is a compressed batch.</summary>
    Done,

    /// <summary>It would save too little.</summary>
    NotWorthIt,

    /// <summary>What was compressed does not inflate to what it was made of: the codec cannot be trusted.</summary>
    Distrusted,
}

/// <summary>
/// Makes compressed batches of plain ones, and inflates each again to compare it before it counts: the entries are acknowledged, and their
/// only other copy is about to go. Not thread-safe. Owns pooled buffers until disposed.
/// </summary>
internal sealed class BatchCompressor(ICodec codec, int level) : IDisposable
{
    private byte[] _compressed = [];
    private byte[] _inflated = [];

    /// <summary>The codec's number.</summary>
    public CompressionCode Code => codec.Code;

    /// <summary>Compresses a whole plain batch; <paramref name="batch"/> is valid until the next call.</summary>
    public CompressStatus TryCompressBatch(ReadOnlySpan<byte> plain, out ReadOnlySpan<byte> batch)
    {
        batch = default;
        ReadOnlySpan<byte> entries = plain[BatchHeader.Bytes..];
        PooledBytes.Grow(ref _compressed, BatchHeader.Bytes + CodecRoom.For(entries.Length));
        int bytes = codec.Compress(entries, _compressed.AsSpan(BatchHeader.Bytes), level);
        if (bytes == 0 || !CompressionPolicy.IsWorthIt(plain.Length, BatchHeader.Bytes + bytes))
        {
            return CompressStatus.NotWorthIt;
        }

        PooledBytes.Grow(ref _inflated, entries.Length);
        Span<byte> inflated = _inflated.AsSpan(0, entries.Length);
        if (codec.Decompress(_compressed.AsSpan(BatchHeader.Bytes, bytes), inflated, out int written) != DecompressStatus.Done
            || !entries.SequenceEqual(inflated[..written]))
        {
            return CompressStatus.Distrusted;
        }

        Span<byte> made = _compressed.AsSpan(0, BatchHeader.Bytes + bytes);
        _ = BatchHeader.TryRead(plain, out BatchHeader header);
        (header with { Attributes = (short)((ushort)header.PlainAttributes | (int)codec.Code) }).Seal(made);
        batch = made;
        return CompressStatus.Done;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        PooledBytes.Return(ref _compressed);
        PooledBytes.Return(ref _inflated);
    }
}
