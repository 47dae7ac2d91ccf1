using System.Buffers;
using System.Text;

namespace Walrus.Storage.Format;

/// <summary>
/// Encodes a framed record batch in one pooled buffer: <c>[32-byte frame header][61-byte batch header][entries]</c>. Reusable, but not
/// thread-safe. A call that throws changes nothing.
/// </summary>
internal sealed class BatchBuilder(ArrayPool<byte> pool) : IDisposable
{
    /// <summary>Largest buffer that a batch builder retains between batches.</summary>
    public const int BufferBytesKept = 128 * 1024;

    private const int EmptyBytes = RecordFrame.Bytes + BatchHeader.Bytes;
    private const int BufferBytesFirst = 16 * 1024;

    /// <summary>
    /// The maximum encoded overhead of one entry: its length, attributes, timestamp delta, offset delta, key length, value length and
    /// header count.
    /// </summary>
    private const int EntryOverheadBytesMax = 1 + VarInt.BytesMax + (5 * VarInt.Int32BytesMax);

    /// <summary>The length that encodes a null field.</summary>
    private const int NullLength = -1;

    /// <summary>
    /// The value at which size estimates saturate. It exceeds every size limit, but is small enough that several estimates can be added
    /// without overflow.
    /// </summary>
    private const int BytesBeyondLimits = 1 << 28;

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private byte[] _buffer = [];
    private int _end = EmptyBytes;
    private EntryTimestamp _baseTimestamp;
    private bool _isDisposed;

    public int Count { get; private set; }

    /// <summary>The current size of the journal record: its header, the batch header and the entries, without padding.</summary>
    public int RecordBytes => _end;

    /// <summary>
    /// The encoded journal record. Its headers are those that the last <see cref="Finish"/> wrote. Valid until the next method call.
    /// </summary>
    public ReadOnlySpan<byte> Record => _buffer.AsSpan(0, _end);

    /// <summary>The maximum timestamp of the entries. Undefined while the batch is empty.</summary>
    public EntryTimestamp MaxTimestamp { get; private set; }

    /// <summary>The idempotent producer, or null. Set before adding entries. Cleared by <see cref="Reset"/>.</summary>
    public ProducerStamp? Producer { get; set; }

    /// <summary>Returns an upper bound for the encoded size of an entry without key or headers.</summary>
    public static int EntryBytesMax(long valueBytes) => Saturate(EntryOverheadBytesMax + valueBytes);

    /// <summary>Returns an upper bound for the encoded size of an entry.</summary>
    public static int EntryBytesMax(in NewEntry entry)
    {
        long bytes = EntryOverheadBytesMax + (long)entry.Value.Length + (entry.Key?.Length ?? 0);
        if (entry.Headers is { } headers)
        {
            for (int i = 0; i < headers.Count; i++)
            {
                bytes += (2 * VarInt.Int32BytesMax) + (long)Encoding.UTF8.GetMaxByteCount(headers[i].Name?.Length ?? 0)
                    + (headers[i].Value?.Length ?? 0);
            }
        }

        return Saturate(bytes);
    }

    /// <summary>Ensures capacity for <paramref name="bytes"/> more bytes.</summary>
    public void MakeRoom(int bytes) =>
        PooledBytes.Grow(ref _buffer, Math.Max(_end + bytes, BufferBytesFirst), Count == 0 ? 0 : _end, pool);

    /// <summary>Adds an entry without key and headers; copies <paramref name="value"/>.</summary>
    /// <exception cref="EntryTooLargeException">
    /// The batch would exceed <see cref="BatchLimits.BytesMax"/> or <see cref="BatchLimits.EntriesMax"/>.
    /// </exception>
    public void Add(EntryTimestamp timestamp, ReadOnlySpan<byte> value) => Add(timestamp, hasKey: false, default, value, headers: null);

    /// <summary>Adds an entry with a key and without headers; copies both.</summary>
    /// <exception cref="EntryTooLargeException">The batch would exceed a size or count limit.</exception>
    public void Add(EntryTimestamp timestamp, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Add(timestamp, hasKey: true, key, value, headers: null);

    /// <summary>Copies an entry into the batch. Uses <paramref name="defaultTimestamp"/> if the entry has none.</summary>
    /// <exception cref="EntryTooLargeException">A size, entry count or header count limit is exceeded.</exception>
    /// <exception cref="ArgumentException">A header name is null or invalid Unicode.</exception>
    public void Add(EntryTimestamp defaultTimestamp, in NewEntry entry) =>
        Add(entry.Timestamp ?? defaultTimestamp, entry.Key.HasValue, entry.Key.GetValueOrDefault().Span, entry.Value.Span, entry.Headers);

    /// <summary>Adds an entry from its parts; copies them.</summary>
    /// <inheritdoc cref="Add(EntryTimestamp, in NewEntry)" path="/exception"/>
    public void Add(
        EntryTimestamp timestamp, bool hasKey, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, IReadOnlyList<EntryHeader>? headers)
    {
        // The delta may overflow. BatchReader's addition wraps around in the same way, so extreme timestamps round-trip.
        long timestampDelta = Count == 0 ? 0 : unchecked(timestamp.UnixMilliseconds - _baseTimestamp.UnixMilliseconds);
        long fields =
            BytesWithLength(hasKey ? key.Length : null) + BytesWithLength(value.Length) + (headers is null ? 1 : HeadersBytes(headers));
        SpanWriter writer = BeginEntry(1L + VarInt.Length(timestampDelta) + VarInt.Length(Count) + fields, timestampDelta);
        WriteOptional(ref writer, hasKey, key);
        WriteOptional(ref writer, isPresent: true, value);
        WriteHeaders(ref writer, headers);
        EndEntry(writer, timestamp);
    }

    /// <summary>
    /// Writes the batch and frame headers and returns the unpadded record, valid until the next method call. May be called repeatedly.
    /// </summary>
    /// <exception cref="InvalidOperationException">There is no entry.</exception>
    public Span<byte> Finish(Offset baseOffset, Generation generation, PartitionId partition, JournalPosition flushedTo, ChecksumSeed salt)
    {
        ReadOnlySpan<byte> batch = Seal(baseOffset);
        RecordFrame.Write(_buffer.AsSpan(0, RecordFrame.Bytes), batch, RecordKind.Batch, partition, generation, flushedTo, salt);
        return _buffer.AsSpan(0, _end);
    }

    /// <summary>Writes the Kafka batch header, including its CRC, and returns the batch without the journal's own record header.</summary>
    /// <exception cref="InvalidOperationException">There is no entry.</exception>
    public Span<byte> Seal(Offset baseOffset)
    {
        if (Count == 0)
        {
            throw new InvalidOperationException("A batch must contain at least one entry.");
        }

        Span<byte> batch = _buffer.AsSpan(RecordFrame.Bytes.._end);
        new BatchHeader
        {
            BaseOffset = baseOffset,
            LastOffsetDelta = Count - 1,
            BaseTimestamp = _baseTimestamp,
            MaxTimestamp = MaxTimestamp,
            ProducerId = Producer?.Id.Value ?? BatchHeader.NoProducer,
            ProducerEpoch = Producer?.Epoch.Value ?? BatchHeader.NoProducer,
            BaseSequence = Producer?.First.Value ?? BatchHeader.NoProducer,
            Count = Count,
        }.Seal(batch);
        return batch;
    }

    /// <summary>Captures a savepoint for <see cref="RollBack"/>.</summary>
    public Mark TakeMark() => new(Count, _end, MaxTimestamp);

    /// <summary>
    /// True if entries from <paramref name="producer"/> can be added to this batch. Either both must have no producer, or the producer ID
    /// and epoch must match and the sequence numbers must be consecutive.
    /// </summary>
    public bool MayJoin(ProducerStamp? producer) =>
        Producer is { } own
            ? producer is { } next && next.Id == own.Id && next.Epoch == own.Epoch && next.First == own.First + Count
            : producer is null;

    /// <summary>Discards the entries that were added since <paramref name="mark"/> was taken.</summary>
    public void RollBack(in Mark mark)
    {
        Count = mark.Count;
        _end = mark.End;
        MaxTimestamp = mark.MaxTimestamp;
    }

    /// <summary>Discards all entries. Keeps the buffer for reuse, unless it exceeds <see cref="BufferBytesKept"/>.</summary>
    public void Reset()
    {
        Count = 0;
        Producer = null;
        _end = EmptyBytes;
        if (_buffer.Length > BufferBytesKept)
        {
            PooledBytes.Return(ref _buffer, pool);
        }
    }

    public void Dispose()
    {
        Reset();
        PooledBytes.Return(ref _buffer, pool);
        _isDisposed = true;
    }

    private static int Saturate(long bytes) => (int)Math.Min(bytes, BytesBeyondLimits);

    private static long BytesWithLength(int? length) => VarInt.Length(length ?? NullLength) + (long)(length ?? 0);

    private static long HeadersBytes(IReadOnlyList<EntryHeader>? headers)
    {
        int count = headers?.Count ?? 0;
        if (count > BatchLimits.EntryHeadersMax)
        {
            throw new EntryTooLargeException("The number of an entry's headers", count, BatchLimits.EntryHeadersMax);
        }

        long bytes = VarInt.Length(count);
        for (int i = 0; i < count; i++)
        {
            string name =
                headers![i].Name ?? throw new ArgumentException("A header needs a name; it may be empty, not null.", nameof(headers));
            bytes += BytesWithLength(StrictUtf8.GetByteCount(name)) + BytesWithLength(headers[i].Value?.Length);
        }

        return bytes;
    }

    private static void WriteHeaders(ref SpanWriter writer, IReadOnlyList<EntryHeader>? headers)
    {
        int count = headers?.Count ?? 0;
        writer.VarInt(count);
        for (int i = 0; i < count; i++)
        {
            string name = headers![i].Name;
            writer.VarInt(StrictUtf8.GetByteCount(name));
            writer.Advance(StrictUtf8.GetBytes(name, writer.Rest));
            WriteOptional(ref writer, headers[i].Value.HasValue, headers[i].Value.GetValueOrDefault().Span);
        }
    }

    private static void WriteOptional(ref SpanWriter writer, bool isPresent, ReadOnlySpan<byte> bytes)
    {
        writer.VarInt(isPresent ? bytes.Length : NullLength);
        writer.Bytes(bytes);
    }

    /// <summary>Reserves space for an entry and writes its length, attributes and deltas.</summary>
    private SpanWriter BeginEntry(long body, long timestampDelta)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (Count == BatchLimits.EntriesMax)
        {
            throw new EntryTooLargeException("The number of entries in a batch", Count + 1L, BatchLimits.EntriesMax);
        }

        long end = _end + VarInt.Length(body) + body;
        if (end > RecordFrame.RecordBytesMax)
        {
            throw new EntryTooLargeException("The size of a batch in bytes", end - RecordFrame.Bytes, BatchLimits.BytesMax);
        }

        MakeRoom((int)end - _end);
        SpanWriter writer = new(_buffer.AsSpan(_end, (int)end - _end));
        writer.VarInt(body);
        writer.Byte(0);
        writer.VarInt(timestampDelta);
        writer.VarInt(Count);
        return writer;
    }

    private void EndEntry(SpanWriter writer, EntryTimestamp timestamp)
    {
        if (!writer.Rest.IsEmpty)
        {
            throw new ArgumentException("The entry's headers changed while they were copied.");
        }

        if (Count == 0)
        {
            _baseTimestamp = timestamp;
            MaxTimestamp = timestamp;
        }
        else if (timestamp > MaxTimestamp)
        {
            MaxTimestamp = timestamp;
        }

        _end += writer.Written;
        Count++;
    }

    /// <summary>A savepoint of the builder.</summary>
    internal readonly record struct Mark(int Count, int End, EntryTimestamp MaxTimestamp);
}
