using System.Buffers;
using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;

namespace Walrus.Storage;

/// <summary>Returns true to keep a record when batches are filtered, or to continue when they are scanned.</summary>
internal delegate bool EntryPredicate(in EntryView entry);

/// <summary>
/// Removes records from uncompressed batches, for log compaction. The remaining records keep their offsets, timestamps, keys, values and
/// headers. The batches lose their producer IDs and their transactional attribute, so that small ones can be merged. The input must
/// therefore hold no records of aborted or open transactions. Not thread-safe.
/// </summary>
internal sealed class BatchFilter : IDisposable
{
    private readonly BatchJoiner _joiner = new();
    private byte[] _retained = [];

    /// <summary>
    /// Calls <paramref name="visit"/> for each record until it returns false. The caller must have verified the batches' CRCs.
    /// </summary>
    /// <returns>False if <paramref name="visit"/> stopped the scan.</returns>
    /// <exception cref="InvalidDataException">A batch is malformed or compressed.</exception>
    public static bool Scan(ReadOnlySpan<byte> batches, EntryPredicate visit)
    {
        ArgumentNullException.ThrowIfNull(visit);
        while (!batches.IsEmpty)
        {
            BatchReader reader = new(batches);
            while (reader.MoveNext())
            {
                if (!visit(reader.Current))
                {
                    return false;
                }
            }

            batches = batches[LengthOf(reader)..];
        }

        return true;
    }

    /// <summary>
    /// Writes the records for which <paramref name="keeps"/> returns true to <paramref name="output"/>, as batches. The caller must have
    /// verified the CRCs of the input.
    /// </summary>
    /// <exception cref="InvalidDataException">A batch is malformed or compressed.</exception>
    public void Filter(ReadOnlySpan<byte> batches, EntryPredicate keeps, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(keeps);
        _joiner.Clear();
        while (!batches.IsEmpty)
        {
            ReadOnlySpan<byte> kept = FilterFirst(ref batches, keeps);
            if (!kept.IsEmpty && !_joiner.TryAdd(kept, PackEncoding.JoinedPlainBytesMax))
            {
                Flush(output);
                if (!_joiner.TryAdd(kept, PackEncoding.JoinedPlainBytesMax))
                {
                    output.Write(kept);
                }
            }
        }

        Flush(output);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _joiner.Dispose();
        PooledBytes.Return(ref _retained);
    }

    private static int LengthOf(BatchReader finished) => finished.IsMalformed
        ? throw new InvalidDataException($"The record batch at offset {finished.Header.BaseOffset} is malformed.")
        : finished.Header.TotalBytes;

    /// <summary>
    /// Removes the first batch from <paramref name="batches"/> and returns a copy with only the accepted records, or an empty span if there
    /// are none. The copy is valid until the next call.
    /// </summary>
    private ReadOnlySpan<byte> FilterFirst(scoped ref ReadOnlySpan<byte> batches, EntryPredicate keeps)
    {
        BatchReader reader = new(batches);
        BatchHeader header = reader.Header;
        PooledBytes.Grow(ref _retained, LengthOf(reader), retainedBytes: 0);
        SpanWriter writer = new(_retained.AsSpan(BatchHeader.Bytes));
        ReadOnlySpan<byte> rest = batches[BatchHeader.Bytes..];
        (int count, Offset first, Offset last, EntryTimestamp latest) = (0, default, default, default);
        while (reader.MoveNext() && RawEntry.TryTake(ref rest, out RawEntry raw))
        {
            EntryView entry = reader.Current;
            if (keeps(entry))
            {
                (first, last) = (count == 0 ? entry.Offset : first, entry.Offset);
                latest = count++ == 0 || entry.Timestamp > latest ? entry.Timestamp : latest;
                _ = raw.TryWrite(ref writer, timeShift: 0, header.BaseOffset - first); // Fits, because the offset delta only shrinks.
            }
        }

        batches = batches[LengthOf(reader)..];
        if (count == 0)
        {
            return default;
        }

        Span<byte> kept = _retained.AsSpan(0, BatchHeader.Bytes + writer.Written);
        (header with
        {
            BaseOffset = first,
            Attributes = (short)(header.Attributes & ~BatchHeader.TransactionalBit),
            LastOffsetDelta = (int)(last - first),
            Count = count,
            MaxTimestamp = latest,
            ProducerId = BatchHeader.NoProducer,
            ProducerEpoch = BatchHeader.NoProducer,
            BaseSequence = BatchHeader.NoProducer,
        }).Seal(kept);
        return kept;
    }

    private void Flush(IBufferWriter<byte> output)
    {
        if (!_joiner.IsEmpty)
        {
            output.Write(_joiner.Finish());
            _joiner.Clear();
        }
    }
}
