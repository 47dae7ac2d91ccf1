using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>
/// Merges adjacent uncompressed batches, rewriting only offset and timestamp deltas. A single batch passes through unchanged. Not
/// thread-safe.
/// </summary>
internal sealed class BatchJoiner : IDisposable
{
    /// <summary>Worst-case growth of an entry's length, timestamp delta and offset delta varints.</summary>
    private const int EntryGrowthBytesMax = VarInt.BytesMax + (2 * VarInt.Int32BytesMax);

    private byte[] _buffer = [];
    private int _bytes;
    private BatchHeader _header;
    private bool _isJoined;

    public bool IsEmpty => _bytes == 0;

    /// <summary>
    /// Adds a batch to the merged batch. Returns false if the batch is malformed or out of order, has a different leader epoch, or has a
    /// producer ID or any attribute set. Also returns false if the merged batch would exceed <paramref name="bytesMax"/>.
    /// </summary>
    public bool TryAdd(ReadOnlySpan<byte> batch, int bytesMax)
    {
        if (!BatchHeader.TryRead(batch, out BatchHeader header) || !IsPlain(header) || batch.Length > bytesMax)
        {
            return false;
        }

        if (IsEmpty)
        {
            EnsureRoom(batch.Length);
            batch.CopyTo(_buffer);
            _bytes = batch.Length;
            _header = header;
            _isJoined = false;
            return true;
        }

        return MayFollow(header, bytesMax) && TryJoin(batch, header);
    }

    /// <summary>Returns the merged batch, valid until the next call. Call <see cref="Clear"/> before reuse.</summary>
    public ReadOnlySpan<byte> Finish()
    {
        Span<byte> batch = _buffer.AsSpan(0, _bytes);
        if (_isJoined)
        {
            _header.Seal(batch);
        }

        return batch;
    }

    public void Clear() => _bytes = 0;

    /// <inheritdoc/>
    public void Dispose()
    {
        Clear();
        PooledBytes.Return(ref _buffer);
    }

    private static bool IsPlain(in BatchHeader header) =>
        header.Attributes == 0
        && header.ProducerId == BatchHeader.NoProducer
        && header.ProducerEpoch == BatchHeader.NoProducer
        && header.BaseSequence == BatchHeader.NoProducer;

    private bool MayFollow(in BatchHeader header, int bytesMax) =>
        header.BaseOffset >= _header.NextOffset
        && header.LastOffset - _header.BaseOffset < int.MaxValue
        && header.PartitionLeaderEpoch == _header.PartitionLeaderEpoch
        && _header.Count + (long)header.Count <= BatchLimits.EntriesMax
        && _bytes + (long)header.TotalBytes <= bytesMax;

    private bool TryJoin(ReadOnlySpan<byte> batch, in BatchHeader header)
    {
        EnsureRoom((int)Math.Min(_bytes + batch.Length + ((long)EntryGrowthBytesMax * header.Count), BatchLimits.BytesMax));
        SpanWriter writer = new(_buffer.AsSpan(_bytes));
        long timeShift = unchecked(header.BaseTimestamp.UnixMilliseconds - _header.BaseTimestamp.UnixMilliseconds);
        int offsetShift = (int)(header.BaseOffset - _header.BaseOffset);
        ReadOnlySpan<byte> rest = batch[BatchHeader.Bytes..];
        long nextDelta = 0;
        for (int i = 0; i < header.Count; i++)
        {
            if (!RawEntry.TryTake(ref rest, out RawEntry entry) || entry.OffsetDelta < nextDelta || entry.OffsetDelta >= int.MaxValue
                || !entry.TryWrite(ref writer, timeShift, offsetShift))
            {
                return false;
            }

            nextDelta = entry.OffsetDelta + 1;
        }

        if (!rest.IsEmpty || nextDelta != header.Span)
        {
            return false;
        }

        _bytes += writer.Written;
        _isJoined = true;
        _header = _header with
        {
            Count = _header.Count + header.Count,
            LastOffsetDelta = offsetShift + header.LastOffsetDelta,
            MaxTimestamp = header.MaxTimestamp > _header.MaxTimestamp ? header.MaxTimestamp : _header.MaxTimestamp,
        };
        return true;
    }

    private void EnsureRoom(int bytes) => PooledBytes.Grow(ref _buffer, bytes, retainedBytes: _bytes);
}
