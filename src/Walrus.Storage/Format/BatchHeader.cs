using System.Buffers.Binary;

namespace Walrus.Storage.Format;

/// <summary>
/// The 61 bytes before the records of a batch: Kafka's record batch v2, big-endian
/// (https://kafka.apache.org/documentation/#recordbatch; field by field in docs/internals/formats/record-batch.md).
/// </summary>
internal readonly record struct BatchHeader
{
    /// <summary>Bytes of the header.</summary>
    public const int Bytes = 61;

    /// <summary>
    /// The size of the leading batch header fields that Kafka's CRC does not cover. The CRC of the enclosing journal record covers them.
    /// </summary>
    public const int PrefixBytes = 21;

    /// <summary>Bytes that <see cref="BatchLength"/> does not count: the base offset and the length itself.</summary>
    public const int UncountedBytes = sizeof(long) + sizeof(int);

    /// <summary>The only record batch version there is since Kafka 0.11.</summary>
    public const byte Magic = 2;

    /// <summary>The value of the three producer fields in a batch that no idempotent producer wrote.</summary>
    public const int NoProducer = -1;

    public const short TransactionalBit = 0b1_0000;
    public const short ControlBit = 0b10_0000;

    private const short CompressionMask = 0b111;
    private const short LogAppendTimeBit = 0b1000;

    /// <summary>The offset of the first entry.</summary>
    public Offset BaseOffset { get; init; }

    /// <summary>Bytes after the length field.</summary>
    public int BatchLength { get; init; }

    /// <summary>The epoch of the leader that appended the batch.</summary>
    public int PartitionLeaderEpoch { get; init; }

    /// <summary>CRC-32C of everything from <see cref="Attributes"/> to the batch's end.</summary>
    public uint Crc { get; init; }

    /// <summary>Bits 0-2: compression. Bit 3: LogAppendTime. Bit 4: transactional. Bit 5: control batch. Bit 6: delete horizon.</summary>
    public short Attributes { get; init; }

    /// <summary>The last offset minus the base offset. Exceeds <see cref="Count"/> - 1 if there are offset gaps.</summary>
    public int LastOffsetDelta { get; init; }

    /// <summary>The number of offsets from the first entry to the last, including offset gaps.</summary>
    public int Span => LastOffsetDelta + 1;

    /// <summary>True if the batch has offset gaps, as after compaction.</summary>
    public bool HasHoles => Span != Count;

    /// <summary>The base for timestamp deltas: the first entry's timestamp.</summary>
    public EntryTimestamp BaseTimestamp { get; init; }

    /// <summary>The latest time among the entries.</summary>
    public EntryTimestamp MaxTimestamp { get; init; }

    /// <summary>The idempotent producer, or <see cref="NoProducer"/>.</summary>
    public long ProducerId { get; init; }

    /// <summary>The producer's epoch, or <see cref="NoProducer"/>.</summary>
    public short ProducerEpoch { get; init; }

    /// <summary>The first entry's sequence number, or <see cref="NoProducer"/>.</summary>
    public int BaseSequence { get; init; }

    /// <summary>Entries in the batch.</summary>
    public int Count { get; init; }

    /// <summary>The offset of the last entry.</summary>
    public Offset LastOffset => BaseOffset + LastOffsetDelta;

    /// <summary>The offset after the last entry.</summary>
    public Offset NextOffset => BaseOffset + (LastOffsetDelta + 1L);

    /// <summary>Bytes of the whole batch, this header included.</summary>
    public int TotalBytes => UncountedBytes + BatchLength;

    /// <summary>True if the batch's attributes specify a compression codec.</summary>
    public bool IsCompressed => (Attributes & CompressionMask) != 0;

    /// <summary>The compression codec of the entries. The values 5 and 6 are unused.</summary>
    public CompressionCode Compression => (CompressionCode)(Attributes & CompressionMask);

    /// <summary>The attributes that the batch has when its entries are not compressed.</summary>
    public short PlainAttributes => (short)(Attributes & ~CompressionMask);

    /// <summary>The attributes with the LogAppendTime bit set.</summary>
    public short AppendTimeAttributes => (short)(Attributes | LogAppendTimeBit);

    /// <summary>
    /// True if the timestamp type is LogAppendTime: every entry's timestamp is <see cref="MaxTimestamp"/>, and deltas are ignored.
    /// </summary>
    public bool IsLogAppendTime => (Attributes & LogAppendTimeBit) != 0;

    public BatchKind Kind => (Attributes & (TransactionalBit | ControlBit)) switch
    {
        0 => BatchKind.Plain,
        TransactionalBit => BatchKind.Transactional,
        ControlBit => BatchKind.Placeholder,
        _ => BatchKind.Marker,
    };

    /// <summary>
    /// The idempotent producer's id, epoch and base sequence, or null. Null for a transaction marker, which has no sequence number.
    /// </summary>
    public ProducerStamp? Stamp => this is { ProducerId: > 0, ProducerEpoch: >= 0, BaseSequence: >= 0 }
        ? new ProducerStamp(new ProducerId(ProducerId), new ProducerEpoch(ProducerEpoch), new SequenceNumber(BaseSequence))
        : null;

    /// <summary>Parses a header. Returns false if it is truncated, not v2, or has out-of-range fields. Does not verify the CRC.</summary>
    public static bool TryRead(ReadOnlySpan<byte> from, out BatchHeader header)
    {
        header = default;
        if (from.Length < Bytes || from[16] != Magic)
        {
            return false;
        }

        long baseOffset = BinaryPrimitives.ReadInt64BigEndian(from);
        int batchLength = BinaryPrimitives.ReadInt32BigEndian(from[8..]);
        int lastOffsetDelta = BinaryPrimitives.ReadInt32BigEndian(from[23..]);
        int count = BinaryPrimitives.ReadInt32BigEndian(from[57..]);
        if (baseOffset < 0
            || batchLength is < Bytes - UncountedBytes or > int.MaxValue - UncountedBytes
            || lastOffsetDelta < 0
            || count < 0
            || baseOffset > long.MaxValue - lastOffsetDelta - 1)
        {
            return false;
        }

        header = new BatchHeader
        {
            BaseOffset = new Offset(baseOffset),
            BatchLength = batchLength,
            PartitionLeaderEpoch = BinaryPrimitives.ReadInt32BigEndian(from[12..]),
            Crc = BinaryPrimitives.ReadUInt32BigEndian(from[17..]),
            Attributes = BinaryPrimitives.ReadInt16BigEndian(from[21..]),
            LastOffsetDelta = lastOffsetDelta,
            BaseTimestamp = new EntryTimestamp(BinaryPrimitives.ReadInt64BigEndian(from[27..])),
            MaxTimestamp = new EntryTimestamp(BinaryPrimitives.ReadInt64BigEndian(from[35..])),
            ProducerId = BinaryPrimitives.ReadInt64BigEndian(from[43..]),
            ProducerEpoch = BinaryPrimitives.ReadInt16BigEndian(from[51..]),
            BaseSequence = BinaryPrimitives.ReadInt32BigEndian(from[53..]),
            Count = count,
        };
        return true;
    }

    /// <summary>Writes the header without recomputing <see cref="Crc"/>.</summary>
    public void Write(Span<byte> into)
    {
        into = into[..Bytes];
        BinaryPrimitives.WriteInt64BigEndian(into, BaseOffset.Value);
        BinaryPrimitives.WriteInt32BigEndian(into[8..], BatchLength);
        BinaryPrimitives.WriteInt32BigEndian(into[12..], PartitionLeaderEpoch);
        into[16] = Magic;
        WriteCrc(into, Crc);
        BinaryPrimitives.WriteInt16BigEndian(into[21..], Attributes);
        BinaryPrimitives.WriteInt32BigEndian(into[23..], LastOffsetDelta);
        BinaryPrimitives.WriteInt64BigEndian(into[27..], BaseTimestamp.UnixMilliseconds);
        BinaryPrimitives.WriteInt64BigEndian(into[35..], MaxTimestamp.UnixMilliseconds);
        BinaryPrimitives.WriteInt64BigEndian(into[43..], ProducerId);
        BinaryPrimitives.WriteInt16BigEndian(into[51..], ProducerEpoch);
        BinaryPrimitives.WriteInt32BigEndian(into[53..], BaseSequence);
        BinaryPrimitives.WriteInt32BigEndian(into[57..], Count);
    }

    /// <summary>Writes the header at the start of a complete batch, computing its length and CRC.</summary>
    public void Seal(Span<byte> batch)
    {
        Write(batch);
        BinaryPrimitives.WriteInt32BigEndian(batch[8..], batch.Length - UncountedBytes);
        WriteCrc(batch, Crc32C.Compute(batch[PrefixBytes..]));
    }

    /// <summary>Sets the base offset, which the CRC does not cover.</summary>
    public static void WriteBaseOffset(Span<byte> batch, Offset first) => BinaryPrimitives.WriteInt64BigEndian(batch, first.Value);

    /// <summary>Sets the partition leader epoch, which the CRC does not cover.</summary>
    public static void WriteLeaderEpoch(Span<byte> batch, int epoch) => BinaryPrimitives.WriteInt32BigEndian(batch[12..], epoch);

    /// <summary>Puts Kafka's checksum of a finished batch into its header.</summary>
    public static void WriteCrc(Span<byte> batch, uint crc) => BinaryPrimitives.WriteUInt32BigEndian(batch[17..], crc);
}
