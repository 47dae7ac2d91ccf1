using System.Buffers.Binary;

namespace Walrus.Storage.Format;

/// <summary>
/// The 32-byte little-endian header of every journal record and packed batch. Records are 8-byte aligned.
/// <code>
///  0 u32 length, frame and body, without padding     12 u32 CRC-32C, seeded with the store's salt
///  4 u8  kind                                        16 u64 generation
///  5 u8  flags = 0, u16 reserved = 0                 24 u64 flushed_to (generation &lt;&lt; 32 | offset)
///  8 u32 partition, 0 = none
/// </code>
/// The CRC covers the other header fields and the body. For a batch, it covers only the 21 body bytes that the Kafka CRC excludes.
/// </summary>
internal static class RecordFrame
{
    /// <summary>Maximum body size of each journal record into which a snapshot of the store's metadata is split.</summary>
    public const int CheckpointPartBytesMax = 32 * 1024;

    /// <summary>The size of the header that precedes every stored record.</summary>
    public const int Bytes = 32;

    /// <summary>Every record starts at a multiple of this many bytes.</summary>
    public const int Alignment = 8;

    /// <summary>The maximum size of a stored record: its header plus the largest allowed batch.</summary>
    public const int RecordBytesMax = Bytes + BatchLimits.BytesMax;

    /// <summary>The byte offset, in a record header, of the field that holds the journal file's generation (sequence number).</summary>
    public const int GenerationAt = 16;

    private const int CrcAt = 12;
    private const int AfterCrcAt = CrcAt + sizeof(uint);

    /// <summary><paramref name="length"/> rounded up to the alignment.</summary>
    public static int PaddedBytes(int length) => checked(length + (Alignment - 1)) & ~(Alignment - 1);

    /// <summary>Writes the frame header at the start of a complete record. The caller writes the zero padding.</summary>
    public static void Write(
        Span<byte> record, RecordKind kind, PartitionId partition, Generation generation, JournalPosition flushedTo, ChecksumSeed salt) =>
        Write(record[..Bytes], record[Bytes..], kind, partition, generation, flushedTo, salt);

    /// <summary>Writes the frame header for a body in a separate buffer.</summary>
    /// <remarks>A batch may lack its last <c>omittedBytes</c>, which the header's CRC does not cover.</remarks>
    public static void Write(
        Span<byte> frame,
        ReadOnlySpan<byte> body,
        RecordKind kind,
        PartitionId partition,
        Generation generation,
        JournalPosition flushedTo,
        ChecksumSeed salt,
        int omittedBytes = 0)
    {
        int length = Bytes + body.Length + omittedBytes;
        if (length < LengthMin(kind))
        {
            throw new ArgumentException($"A {kind} record needs at least {LengthMin(kind)} bytes, but has {length}.", nameof(body));
        }

        BinaryPrimitives.WriteInt32LittleEndian(frame, length);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[4..], (byte)kind);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[8..], partition.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(frame[16..], generation.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(frame[24..], flushedTo.Packed);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[CrcAt..], Crc(frame, body, kind, salt));
    }

    /// <summary>Validates a complete record without throwing. A batch body also needs <see cref="BatchCheck.Verify"/>.</summary>
    public static FrameCheck TryRead(
        ReadOnlySpan<byte> from, Generation expected, ChecksumSeed salt, int recordBytesMax, out FrameHeader header)
    {
        FrameCheck check = TryPeek(from, expected, salt, recordBytesMax, out FrameHeader peeked);
        if (check == FrameCheck.Good && peeked.Length > from.Length)
        {
            check = FrameCheck.Truncated;
        }

        header = check == FrameCheck.Good ? peeked : default;
        return check;
    }

    /// <summary>
    /// Like <see cref="TryRead"/>, but needs only the bytes that the record header's CRC covers. A caller can thus get a batch's validated
    /// length before it reads the whole batch.
    /// </summary>
    public static FrameCheck TryPeek(
        ReadOnlySpan<byte> from, Generation expected, ChecksumSeed salt, int recordBytesMax, out FrameHeader header)
    {
        header = default;
        if (from.Length < Bytes)
        {
            return FrameCheck.Truncated;
        }

        uint length = BinaryPrimitives.ReadUInt32LittleEndian(from);
        RecordKind kind = (RecordKind)from[4];
        if (length == 0 && from[4] == 0)
        {
            return FrameCheck.Empty;
        }

        if (kind is < RecordKind.Batch or > RecordKind.Stored)
        {
            return FrameCheck.BadKind;
        }

        // No record other than a batch is longer than a checkpoint part. Without this limit, fake record headers inside client data could
        // make the search for the next valid record compute checksums for hours.
        int kindMax = kind == RecordKind.Batch ? RecordBytesMax : Bytes + CheckpointPartBytesMax;
        if (length < (uint)LengthMin(kind) || length > (uint)Math.Clamp(recordBytesMax, 0, kindMax))
        {
            return FrameCheck.BadLength;
        }

        if (GenerationOf(from) != expected)
        {
            return FrameCheck.WrongGeneration;
        }

        bool isReservedZero = from[5] == 0 && from[6] == 0 && from[7] == 0;
        if (!isReservedZero
            || !JournalPosition.TryFromPacked(BinaryPrimitives.ReadUInt64LittleEndian(from[24..]), out JournalPosition flushedTo))
        {
            return FrameCheck.BadReserved;
        }

        int covered = Bytes + CoveredBytes((int)length - Bytes, kind);
        if (covered > from.Length)
        {
            return FrameCheck.Truncated;
        }

        if (Crc(from[..Bytes], from[Bytes..covered], kind, salt) != BinaryPrimitives.ReadUInt32LittleEndian(from[CrcAt..]))
        {
            return FrameCheck.BadCrc;
        }

        header = new FrameHeader((int)length, kind, PartitionOf(from), expected, flushedTo);
        return FrameCheck.Good;
    }

    /// <summary>Reads the length of an already validated record.</summary>
    public static int LengthOf(ReadOnlySpan<byte> record) => BinaryPrimitives.ReadInt32LittleEndian(record);

    /// <summary>Writes only the length field of a record header. For records that stay in memory and need no other header fields.</summary>
    public static void WriteLength(Span<byte> record, int length) => BinaryPrimitives.WriteInt32LittleEndian(record, length);

    /// <summary>Returns how many leading bytes of the record are needed to verify its header CRC, including the CRC field itself.</summary>
    public static int CoveredBytesOf(ReadOnlySpan<byte> record) => Bytes + CoveredBytes(LengthOf(record) - Bytes, (RecordKind)record[4]);

    /// <summary>Reads the partition id without validation.</summary>
    public static PartitionId PartitionOf(ReadOnlySpan<byte> frame) => new(BinaryPrimitives.ReadUInt32LittleEndian(frame[8..]));

    /// <summary>Reads the journal file's generation (sequence number) from a record header, without validating the header.</summary>
    public static Generation GenerationOf(ReadOnlySpan<byte> frame) => new(BinaryPrimitives.ReadUInt64LittleEndian(frame[GenerationAt..]));

    /// <summary>
    /// True if the bytes contain the given generation (journal file sequence number) where a frame header stores it, which indicates at
    /// least a partly written record.
    /// </summary>
    public static bool Names(ReadOnlySpan<byte> from, Generation generation) => from.Length >= Bytes && GenerationOf(from) == generation;

    private static int LengthMin(RecordKind kind) => kind == RecordKind.Batch ? Bytes + BatchHeader.Bytes : Bytes;

    private static int CoveredBytes(int bodyBytes, RecordKind kind) => kind == RecordKind.Batch ? BatchHeader.PrefixBytes : bodyBytes;

    private static uint Crc(ReadOnlySpan<byte> frame, ReadOnlySpan<byte> body, RecordKind kind, ChecksumSeed salt)
    {
        uint crc = Crc32C.Append(salt.Value, frame[..CrcAt]);
        crc = Crc32C.Append(crc, frame[AfterCrcAt..Bytes]);
        return Crc32C.Append(crc, body[..CoveredBytes(body.Length, kind)]);
    }
}
