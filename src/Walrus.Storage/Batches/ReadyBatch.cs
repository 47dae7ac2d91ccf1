using Walrus.Storage.Format;

namespace Walrus.Storage;

/// <summary>
/// A whole record batch (Kafka's layout, version 2; docs/formats/record-batch.md) that was checked and has no place in a log yet: its offsets count from 0. It
/// is stored, replicated and read as it is; only base offset and leader epoch are written into it, which its checksum leaves out. Made by
/// <see cref="BatchIntake"/>.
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
        Producer = header.ProducerId > 0
            ? new ProducerStamp(new ProducerId(header.ProducerId), new ProducerEpoch(header.ProducerEpoch), new SequenceNumber(header.BaseSequence))
            : null;
    }

    /// <summary>All of it, compressed if its maker has compressed it. Borrowed.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>
    /// The memory that holds the bytes, if it is reference-counted: then they are not copied, and their header is modified while they are stored. Null for
    /// bytes that are only borrowed for the call.
    /// </summary>
    public IBatchMemory? Memory { get; init; }

    /// <summary>Entries in it.</summary>
    public int Count { get; }

    /// <summary>Offsets that it takes: more than <see cref="Count"/> when there are holes.</summary>
    public int Span { get; }

    /// <summary>The largest time of its entries.</summary>
    public EntryTimestamp MaxTimestamp { get; }

    /// <summary>The idempotent producer that sent it, with its number of the first entry; null for a plain one.</summary>
    public ProducerStamp? Producer { get; }

    /// <summary>Accepts a batch that another node of the cluster has already validated. False when the bytes are not a whole batch.</summary>
    public static bool TryTrust(ReadOnlyMemory<byte> bytes, out ReadyBatch batch)
    {
        bool isWhole = BatchHeader.TryRead(bytes.Span, out BatchHeader header) && header.TotalBytes == bytes.Length && header.Count > 0;
        batch = isWhole ? new ReadyBatch(bytes, header) : default;
        return isWhole;
    }

    /// <summary>The same batch in other memory.</summary>
    internal ReadyBatch In(ReadOnlyMemory<byte> bytes) => new(this, bytes);
}
