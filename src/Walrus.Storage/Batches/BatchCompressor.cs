using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>How <see cref="BatchCompressor.TryCompressBatch"/> ended.</summary>
internal enum CompressStatus
{
    Done,

    /// <summary>Compression would save too little space.</summary>
    NotWorthIt,

    /// <summary>The compressed batch did not decompress to the original bytes, so it must not be stored.</summary>
    Distrusted,
}

/// <summary>
/// Compresses batches and verifies each by decompressing it, because the original is about to be deleted. Not thread-safe.
/// </summary>
internal sealed class BatchCompressor(ICodec codec, int level) : IDisposable
{
    private byte[] _compressed = [];
    private byte[] _inflated = [];

    public CompressionCode Code => codec.Code;

    /// <summary>Compresses a batch. The output is valid until the next call.</summary>
    public CompressStatus TryCompressBatch(ReadOnlySpan<byte> plain, out ReadOnlySpan<byte> batch)
    {
        batch = default;
        ReadOnlySpan<byte> entries = plain[BatchHeader.Bytes..];
        PooledBytes.Grow(ref _compressed, BatchHeader.Bytes + CompressionBound.For(entries.Length));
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
