using Walrus.Storage.Format;

namespace Walrus.Storage.Batches;

/// <summary>
/// Makes one larger plain batch of small ones that follow one another, with or without a hole between them: key, value, headers and time of every entry stay as
/// they are, only the distances to the batch's first offset and time are written anew. A single batch comes out as it went in, byte for byte. Not thread-safe.
/// Owns a pooled buffer until disposed.
/// </summary>
internal sealed class BatchJoiner : IDisposable
{
    /// <summary>Both varints that are written anew may grow from 1 byte to their longest; the length before them with them.</summary>
    private const int EntryGrowthBytesMax = VarInt.BytesMax + (2 * VarInt.Int32BytesMax);

    private byte[] _buffer = [];
    private int _bytes;
    private BatchHeader _header;
    private bool _isJoined;

    /// <summary>True while nothing is in it.</summary>
    public bool IsEmpty => _bytes == 0;

    /// <summary>
    /// Adds an intact plain batch when it may go with those that are in, into no more than about <paramref name="bytesMax"/>. False, and as
    /// before, when it may not: it goes on another epoch, is not next, belongs to a producer or a transaction, has all its times from the
    /// append, is compressed, does not parse, or would make the batch too large.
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

    /// <summary>The batch, valid until the next call; afterwards the joiner is to be cleared.</summary>
    public ReadOnlySpan<byte> Finish()
    {
        Span<byte> batch = _buffer.AsSpan(0, _bytes);
        if (_isJoined)
        {
            _header.Seal(batch);
        }

        return batch;
    }

    /// <summary>Forgets what is in; keeps the buffer.</summary>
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
        && _header.Count + (long)header.Count <= Limits.BatchEntriesMax
        && _bytes + (long)header.TotalBytes <= bytesMax;

    private bool TryJoin(ReadOnlySpan<byte> batch, in BatchHeader header)
    {
        EnsureRoom((int)Math.Min(_bytes + batch.Length + ((long)EntryGrowthBytesMax * header.Count), Limits.BatchBytesMax));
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

    private void EnsureRoom(int bytes) => PooledBytes.Grow(ref _buffer, bytes, keptBytes: _bytes);
}
