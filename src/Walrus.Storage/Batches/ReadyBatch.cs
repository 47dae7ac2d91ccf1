using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// A Kafka v2 record batch that <see cref="BatchIntake"/> has validated and that has no offsets assigned yet. Appending sets only the base
/// offset and leader epoch, which the CRC does not cover.
/// </summary>
public readonly struct ReadyBatch
{
    private ReadyBatch(in ReadyBatch other, ReadOnlyMemory<byte> bytes)
    {
        this = other;
        Bytes = bytes;
        Memory = null;
    }

    private ReadyBatch(ReadOnlyMemory<byte> bytes, in BatchHeader header)
    {
        Bytes = bytes;
        Count = header.Count;
        Span = header.LastOffsetDelta + 1;
        MaxTimestamp = header.MaxTimestamp;
        Producer = header.Stamp;
        Kind = header.Kind;
    }

    /// <summary>The encoded batch, possibly compressed. This struct does not own the memory.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>
    /// The reference-counted memory that holds <see cref="Bytes"/>. If set, an append uses the bytes without copying them, and modifies the
    /// batch header in place. If null, the bytes are valid only during the append call.
    /// </summary>
    public IBatchMemory? Memory { get; init; }

    /// <summary>
    /// The number of offsets to skip before this batch, which reproduces the offset gaps when a compacted log is restored. Requires storage
    /// format level 1.
    /// </summary>
    public long Gap { get; init; }

    /// <summary>If set, the append fails with <see cref="UnexpectedLogEndException"/> unless the log ends at this offset.</summary>
    public Offset? ExpectedEnd { get; init; }

    /// <summary>The number of entries.</summary>
    public int Count { get; }

    /// <summary>The number of offsets spanned. Exceeds <see cref="Count"/> if there are gaps.</summary>
    public int Span { get; }

    /// <summary>The maximum timestamp of the batch's entries.</summary>
    public EntryTimestamp MaxTimestamp { get; }

    /// <summary>The producer id, epoch and base sequence, or null for a non-idempotent producer.</summary>
    public ProducerStamp? Producer { get; }

    /// <summary>The batch's role in transactions.</summary>
    public BatchKind Kind { get; }

    /// <summary>The content of a transaction marker, or null for any other batch.</summary>
    public TransactionMarker? Marker => Kind == BatchKind.Marker && BatchHeader.TryRead(Bytes.Span, out BatchHeader header)
        ? ControlBatches.ReadMarker(Bytes.Span, header)
        : null;

    /// <summary>
    /// Wraps a batch that was already validated, for example by another node, without checking its CRC or entries. Returns false unless
    /// <paramref name="bytes"/> is exactly one non-empty batch.
    /// </summary>
    public static bool TryTrust(ReadOnlyMemory<byte> bytes, out ReadyBatch batch)
    {
        bool isWhole = BatchHeader.TryRead(bytes.Span, out BatchHeader header) && header.TotalBytes == bytes.Length && header.Count > 0;
        batch = isWhole ? new ReadyBatch(bytes, header) : default;
        return isWhole;
    }

    /// <summary>Returns a copy of this batch's metadata that refers to <paramref name="bytes"/>.</summary>
    internal ReadyBatch In(ReadOnlyMemory<byte> bytes) => new(this, bytes);
}
