using Walrus.Storage.Batches;
using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// Stored batches, converted to the form that Kafka clients get (docs/internals/formats/record-batch.md). A control batch becomes Kafka's
/// transaction marker, and a batch that Walrus may have compressed is decompressed. Holds a pooled buffer until it is disposed.
/// </summary>
public sealed class ServedBatches : IDisposable
{
    private static readonly Codecs Codecs = new();
    private static readonly BatchDecompressor Decompressor = new(Codecs);

    private byte[] _buffer = [];
    private int _bytes;

    private ServedBatches()
    {
    }

    /// <summary>The converted batches. Empty if the first batch cannot be decompressed.</summary>
    public ReadOnlyMemory<byte> Batches => _buffer.AsMemory(0, _bytes);

    /// <summary>The size of the pooled buffer, including unused bytes.</summary>
    public int BufferBytes => _buffer.Length;

    /// <summary>
    /// Records in a validated batch that its producer chose its codec, so that the batch is served compressed. The CRC stays valid.
    /// </summary>
    public static void RecordProducerCodec(Span<byte> batch)
    {
        if (BatchHeader.TryRead(batch, out BatchHeader header) && header.IsCompressed)
        {
            BatchHeader.WriteLeaderEpoch(batch, ProducerCodecTag(header.Compression));
        }
    }

    /// <summary>
    /// Converts as many of the verified batches as fit in <paramref name="bytesMax"/>, but at least the first. Returns null if the batches
    /// can be served as they are.
    /// </summary>
    public static ServedBatches? Convert(ReadOnlySpan<byte> batches, int bytesMax)
    {
        if (!NeedConversion(batches))
        {
            return null;
        }

        ServedBatches served = new();
        using RecordBuffer plain = new();
        PooledBytes.Grow(ref served._buffer, batches.Length);
        while (BatchHeader.TryRead(batches, out BatchHeader header)
            && served.TryAdd(batches[..header.TotalBytes], header, served._bytes == 0 ? int.MaxValue : bytesMax - served._bytes, plain))
        {
            batches = batches[header.TotalBytes..];
        }

        return served;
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
    private static int ProducerCodecTag(CompressionCode codec) => int.MinValue + (int)codec;

    private static bool NeedConversion(ReadOnlySpan<byte> batches)
    {
        for (; BatchHeader.TryRead(batches, out BatchHeader header); batches = batches[header.TotalBytes..])
        {
            if (IsControl(header) || MayBeCompressedByWalrus(batches[..header.TotalBytes], header))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsControl(in BatchHeader header) => header.Kind is BatchKind.Marker or BatchKind.Placeholder;

    /// <summary>
    /// Older releases wrote no tag. Walrus never writes Snappy and always declares the uncompressed size, which identifies many of their
    /// producers' batches.
    /// </summary>
    private static bool MayBeCompressedByWalrus(ReadOnlySpan<byte> batch, in BatchHeader header) =>
        header.Compression is not (CompressionCode.None or CompressionCode.Snappy)
        && header.PartitionLeaderEpoch != ProducerCodecTag(header.Compression)
        && Codecs.Find(header.Compression)?.ClaimedBytes(batch[BatchHeader.Bytes..]) is not null;

    /// <summary>Returns false if the converted batch exceeds <paramref name="bytesMax"/>, or the batch cannot be decompressed.</summary>
    private bool TryAdd(scoped ReadOnlySpan<byte> batch, in BatchHeader header, int bytesMax, RecordBuffer plain)
    {
        if (IsControl(header))
        {
            batch = ControlBatches.ToKafkaMarker(batch, header);
        }
        else if (MayBeCompressedByWalrus(batch, header))
        {
            if (Decompressor.ClaimedBytes(batch, header) > bytesMax
                || Decompressor.TryDecompressUnchecked(batch, header, plain, out Span<byte> decompressed) != DecompressFault.None)
            {
                return false;
            }

            BatchHeader.WriteCrc(decompressed, Crc32C.Compute(decompressed[BatchHeader.PrefixBytes..]));
            batch = decompressed;
        }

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
