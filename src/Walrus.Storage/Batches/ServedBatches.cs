using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// Stored batches, converted to the form that Kafka clients get (docs/internals/formats/record-batch.md). A control batch becomes Kafka's
/// transaction marker. A batch is decompressed if Walrus may have compressed it, or if a client could not. Holds a pooled buffer until it
/// is disposed.
/// </summary>
internal sealed class ServedBatches : IDisposable
{
    private static readonly Codecs Codecs = new();
    private static readonly BatchDecompressor Decompressor = new(Codecs);

    private byte[] _buffer = [];
    private int _bytes;
    private bool _isChanged;

    /// <summary>The uncompressed size of the batches that were decompressed only to check them.</summary>
    private int _checkedBytes;

    private ServedBatches()
    {
    }

    /// <summary>The converted batches. Empty if the first batch cannot be decompressed.</summary>
    public ReadOnlyMemory<byte> Batches => _buffer.AsMemory(0, _bytes);

    /// <summary>The size of the pooled buffer, including unused bytes.</summary>
    public int BufferBytes => _buffer.Length;

    /// <summary>
    /// Records in a validated batch that its producer chose its codec and that every client can read it. It is then served compressed, and
    /// no Fetch checks it again. The CRC stays valid.
    /// </summary>
    public static void RecordProducerCodec(Span<byte> batch)
    {
        if (BatchHeader.TryRead(batch, out BatchHeader header) && header.IsCompressed)
        {
            BatchHeader.WriteLeaderEpoch(batch, ReadableTag(header));
        }
    }

    /// <summary>
    /// Converts as many of the verified batches as fit in <paramref name="bytesMax"/>, but at least the first. Returns null if the batches
    /// can be served as they are.
    /// </summary>
    public static ServedBatches? Convert(ReadOnlySpan<byte> batches, int bytesMax)
    {
        if (!MayNeedConversion(batches))
        {
            return null;
        }

        ServedBatches served = new();
        using RecordBuffer plain = new();
        PooledBytes.Grow(ref served._buffer, batches.Length);
        while (served._checkedBytes < BatchLimits.BytesMax
            && BatchHeader.TryRead(batches, out BatchHeader header)
            && served.TryAdd(batches[..header.TotalBytes], header, served._bytes == 0 ? int.MaxValue : bytesMax - served._bytes, plain))
        {
            batches = batches[header.TotalBytes..];
        }

        if (served._isChanged || !batches.IsEmpty)
        {
            return served;
        }

        served.Dispose();
        return null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _bytes = 0;
        PooledBytes.Return(ref _buffer);
    }

    /// <summary>
    /// The tag names the codec, because it survives decompression and a later compression with another codec. It is stored in the leader
    /// epoch field, which every release copies unchanged and overwrites in a Fetch response.
    /// </summary>
    private static int ProducerCodecTag(in BatchHeader header) => int.MinValue + (int)header.Compression;

    private static int ReadableTag(in BatchHeader header) => ProducerCodecTag(header) + 8;

    private static bool MayNeedConversion(ReadOnlySpan<byte> batches)
    {
        for (; BatchHeader.TryRead(batches, out BatchHeader header); batches = batches[header.TotalBytes..])
        {
            if (IsControl(header) || !IsKnownReadable(batches[..header.TotalBytes], header))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsControl(in BatchHeader header) => header.Kind is BatchKind.Marker or BatchKind.Placeholder;

    /// <summary>An uncompressed batch keeps its producer's leader epoch, which may equal the tag of a later Brotli compression.</summary>
    private static bool IsKnownReadable(ReadOnlySpan<byte> batch, in BatchHeader header) => header.Compression switch
    {
        CompressionCode.None => !PaddedVarInts.AreIn(batch, header),
        CompressionCode.Brotli => false,
        _ => header.PartitionLeaderEpoch == ReadableTag(header),
    };

    /// <summary>
    /// Older releases wrote no tag. Walrus never writes Snappy and always declares the uncompressed size, which identifies many of their
    /// producers' batches.
    /// </summary>
    private static bool MayBeCompressedByWalrus(ReadOnlySpan<byte> batch, in BatchHeader header) =>
        header.Compression != CompressionCode.Snappy
        && header.PartitionLeaderEpoch != ProducerCodecTag(header)
        && Codecs.Find(header.Compression)?.ClaimedBytes(batch[BatchHeader.Bytes..]) is not null;

    /// <summary>Returns false if the converted batch exceeds <paramref name="bytesMax"/>, or the batch cannot be decompressed.</summary>
    private bool TryAdd(scoped ReadOnlySpan<byte> batch, in BatchHeader header, int bytesMax, RecordBuffer plain)
    {
        if (IsControl(header))
        {
            _isChanged = true;
            return TryAppend(ControlBatches.ToKafkaMarker(batch, header), bytesMax);
        }

        if (IsKnownReadable(batch, header) || IsReadableInProducerCodec(batch, header, plain))
        {
            return TryAppend(batch, bytesMax);
        }

        _isChanged = true;
        if (header.IsCompressed)
        {
            if (Decompressor.ClaimedBytes(batch, header) > bytesMax
                || Decompressor.TryDecompressUnchecked(batch, header, plain, out Span<byte> decompressed) != DecompressFault.None)
            {
                return false;
            }

            BatchHeader.WriteCrc(decompressed, Crc32C.Compute(decompressed[BatchHeader.PrefixBytes..]));
            batch = decompressed;
        }

        return TryAppend(PaddedVarInts.AreIn(batch, header) ? PaddedVarInts.Remove(batch) : batch, bytesMax);
    }

    /// <summary>Applies the checks of <see cref="BatchIntake"/> that older releases lacked.</summary>
    private bool IsReadableInProducerCodec(scoped ReadOnlySpan<byte> batch, in BatchHeader header, RecordBuffer buffer)
    {
        if (!header.IsCompressed
            || MayBeCompressedByWalrus(batch, header)
            || Decompressor.TryDecompressStrictly(batch, header, buffer, out Span<byte> plain) != DecompressFault.None)
        {
            return false;
        }

        _checkedBytes += plain.Length;
        return !PaddedVarInts.AreIn(plain, header);
    }

    private bool TryAppend(scoped ReadOnlySpan<byte> batch, int bytesMax)
    {
        if (batch.Length > bytesMax)
        {
            return false;
        }

        PooledBytes.Grow(ref _buffer, _bytes + batch.Length, retainedBytes: _bytes);
        batch.CopyTo(_buffer.AsSpan(_bytes));
        _bytes += batch.Length;
        return true;
    }
}
