namespace Walrus.Storage.Format;

/// <summary>
/// Enumerates a batch's entries without allocating or throwing. Check <see cref="IsMalformed"/> afterwards. The batch may have offset gaps,
/// but its first and last offsets must have entries. Does not verify the CRC.
/// </summary>
internal ref struct BatchReader
{
    private readonly ReadOnlySpan<byte> _batch;
    private int _at;
    private int _read;
    private long _nextDelta;
    private EntryView _current;

    /// <summary>Parses the header. An invalid or compressed batch is reported as malformed.</summary>
    public BatchReader(ReadOnlySpan<byte> batch)
    {
        IsMalformed = !BatchHeader.TryRead(batch, out BatchHeader header) || header.TotalBytes > batch.Length || header.IsCompressed;
        Header = header;
        _batch = IsMalformed ? default : batch[..header.TotalBytes];
        _at = BatchHeader.Bytes;
    }

    public BatchHeader Header { get; }

    /// <summary>The current entry, which refers to the batch's memory.</summary>
    public readonly EntryView Current => _current;

    /// <summary>True after a parse error. Earlier entries were valid.</summary>
    public bool IsMalformed { get; private set; }

    /// <summary>True if the parse error is an entry with more than <see cref="BatchLimits.EntryHeadersMax"/> headers.</summary>
    internal bool HasTooManyHeaders { get; private set; }

    /// <summary>Advances to the next entry. Returns false at the end of the batch or at the first malformed entry.</summary>
    public bool MoveNext()
    {
        if (IsMalformed)
        {
            return false;
        }

        if (_read == Header.Count)
        {
            IsMalformed = _at != _batch.Length || (_read > 0 && _nextDelta != Header.LastOffsetDelta + 1L);
            return false;
        }

        ReadOnlySpan<byte> rest = _batch[_at..];
        if (!VarInt.TryRead(rest, out long bodyBytes, out int lengthBytes)
            || bodyBytes < 1
            || bodyBytes > rest.Length - lengthBytes
            || !TryReadEntry(rest.Slice(lengthBytes, (int)bodyBytes)))
        {
            IsMalformed = true;
            return false;
        }

        _at += lengthBytes + (int)bodyBytes;
        _read++;
        return true;
    }

    private bool TryReadEntry(ReadOnlySpan<byte> body)
    {
        // Skip the record attributes byte, which Kafka does not use.
        ReadOnlySpan<byte> rest = body[1..];
        if (!TryReadNumber(ref rest, out long timestampDelta)
            || !TryReadNumber(ref rest, out long offsetDelta)
            || (offsetDelta != _nextDelta && (offsetDelta < _nextDelta || _read == 0))
            || offsetDelta > Header.LastOffsetDelta
            || !EntryFields.TryReadField(ref rest, out bool hasKey, out ReadOnlySpan<byte> key)
            || !EntryFields.TryReadField(ref rest, out bool hasValue, out ReadOnlySpan<byte> value)
            || !TryReadNumber(ref rest, out long headerCount)
            || headerCount < 0)
        {
            return false;
        }

        if (headerCount > BatchLimits.EntryHeadersMax)
        {
            HasTooManyHeaders = true;
            return false;
        }

        if ((headerCount > 0 || !rest.IsEmpty) && !EntryFields.AreHeaders(rest, (int)headerCount))
        {
            return false;
        }

        EntryTimestamp timestamp = Header.IsLogAppendTime
            ? Header.MaxTimestamp
            : new EntryTimestamp(unchecked(Header.BaseTimestamp.UnixMilliseconds + timestampDelta));
        _nextDelta = offsetDelta + 1;
        _current = new EntryView(Header.BaseOffset + offsetDelta, timestamp, hasKey, key, value, (int)headerCount, rest)
        {
            IsTombstone = !hasValue,
            IsLogAppendTime = Header.IsLogAppendTime,
        };
        return true;
    }

    private static bool TryReadNumber(ref ReadOnlySpan<byte> rest, out long value)
    {
        bool isRead = VarInt.TryRead(rest, out value, out int consumed);
        rest = rest[consumed..];
        return isRead;
    }
}
