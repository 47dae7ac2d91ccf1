using System.Buffers.Binary;

namespace Walrus;

/// <summary>
/// Builds the index and trailer of a portable segment (a segment's backup file) from the batches that the caller writes or reads. To verify
/// a file, add its batches again and compare the resulting index and trailer. Uses 16 bytes of memory per 64 KiB of batches.
/// </summary>
/// <param name="segment">The file header.</param>
internal sealed class PortableSegmentBuilder(PortableSegment segment)
{
    /// <summary>Minimum distance in bytes between indexed batches. The first batch is always indexed.</summary>
    public const int IndexStride = 64 * 1024;

    private readonly List<byte> _index = [];
    private long _indexedAt = -1;
    private PortableSegmentTrailer _so = new(segment.First, 0, 0, new EntryTimestamp(long.MinValue), 0, 0, 0);

    /// <summary>The end offset (exclusive) of the batches added so far.</summary>
    public Offset End => _so.End;

    /// <summary>The number of entries added so far.</summary>
    public long Entries => _so.Entries;

    /// <summary>The total size of the batches added so far.</summary>
    public long BatchBytes => _so.BatchBytes;

    /// <summary>
    /// Adds the file's next complete record batches. Returns false if a batch is corrupt or does not extend past <see cref="End"/>; the
    /// file must then not be used. A batch may overlap the previous one, because nodes merge batches over time. Readers skip the repeated
    /// entries.
    /// </summary>
    public bool TryAdd(ReadOnlySpan<byte> batches)
    {
        while (!batches.IsEmpty)
        {
            if (!PortableBatch.TryMeasure(batches, out PortableBatch batch)
                || batch.Bytes > batches.Length
                || batch.End <= _so.End
                || !PortableBatch.IsIntact(batches[..batch.Bytes], out ReadOnlySpan<byte> prefix))
            {
                return false;
            }

            Index(batch);
            _so = _so with
            {
                End = batch.End,
                Entries = _so.Entries + batch.Count,
                BatchBytes = _so.BatchBytes + batch.Bytes,
                Latest = batch.Latest > _so.Latest ? batch.Latest : _so.Latest,
                BatchChecksum = Crc32C.Append(_so.BatchChecksum, prefix),
            };
            batches = batches[batch.Bytes..];
        }

        return true;
    }

    /// <summary>Returns the encoded index and trailer, which the caller writes at the end of the file.</summary>
    public byte[] Complete()
    {
        byte[] tail = new byte[_index.Count + PortableSegmentTrailer.Bytes];
        _index.CopyTo(tail);
        (_so with
        {
            IndexCount = _index.Count / PortableSegmentTrailer.IndexItemBytes,
            IndexChecksum = Crc32C.Compute(tail.AsSpan(0, _index.Count)),
        }).Write(tail.AsSpan(_index.Count));
        return tail;
    }

    private void Index(in PortableBatch batch)
    {
        if (_indexedAt < 0 || _so.BatchBytes - _indexedAt >= IndexStride)
        {
            _indexedAt = _so.BatchBytes;
            Span<byte> item = stackalloc byte[PortableSegmentTrailer.IndexItemBytes];
            BinaryPrimitives.WriteInt64LittleEndian(item, batch.Base.Value);
            BinaryPrimitives.WriteInt64LittleEndian(item[sizeof(long)..], PortableSegment.HeaderBytes + _so.BatchBytes);
            _index.AddRange(item);
        }
    }
}
