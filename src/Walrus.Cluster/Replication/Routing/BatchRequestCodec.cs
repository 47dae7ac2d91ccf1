using System.Buffers.Binary;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Encodes a forwarded batch: append header, ack policy, flags and batch (docs/internals/formats/producers.md).
/// </summary>
internal static class BatchRequestCodec
{
    private const int AcksAt = AppendRequestCodec.HeaderBytes;
    private const int FlagsAt = AcksAt + sizeof(byte);
    private const byte TakesUnknownFlag = 1;

    /// <summary>
    /// Set if the batch's base offset field carries <see cref="ReadyBatch.Gap"/>, the number of offsets to skip before the batch.
    /// </summary>
    private const byte GapFlag = 2;

    /// <summary>
    /// Set if the batch's base offset field carries the transaction number (<see cref="BatchAppend.Transaction"/>).
    /// </summary>
    private const byte TransactionFlag = 4;

    /// <summary>Set if <see cref="ReadyBatch.ExpectedEnd"/> precedes the batch.</summary>
    private const byte ExpectedEndFlag = 8;

    private const byte MirroredFlag = 16;

    /// <summary>Set for <see cref="BatchAppend.IsFromKafka"/>.</summary>
    private const byte KafkaFlag = 32;

    /// <summary>Bytes before a batch that has no expected log end.</summary>
    public const int HeadBytes = FlagsAt + sizeof(byte);

    public static int HeadBytesOf(in BatchAppend append) => HeadBytes + (append.Batch.ExpectedEnd is null ? 0 : sizeof(long));

    public static void Write(Span<byte> into, in AppendRequestHeader header, in BatchAppend append)
    {
        AppendRequestCodec.Write(into, header);
        into[AcksAt] = (byte)append.Acks;
        into[FlagsAt] = (byte)((append.TakesUnknownProducers ? TakesUnknownFlag : 0)
            | (append.IsFromKafka ? KafkaFlag : 0)
            | (append.Transaction > 0 ? TransactionFlag : append.Batch.Gap > 0 ? GapFlag : 0));
        if (append.Batch.ExpectedEnd is { } end)
        {
            into[FlagsAt] |= (byte)(ExpectedEndFlag | (append.IsMirrored ? MirroredFlag : 0));
            BinaryPrimitives.WriteInt64BigEndian(into[HeadBytes..], end.Value);
        }
    }

    /// <summary>Returns false if the request is malformed. The batch is a slice of <paramref name="request"/>.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> request, out AppendRequestHeader header, out BatchAppend append)
    {
        append = default;
        ReadOnlySpan<byte> bytes = request.Span;
        bool isConditional = bytes.Length > HeadBytes + sizeof(long) && (bytes[FlagsAt] & ExpectedEndFlag) != 0;
        if (!AppendRequestCodec.TryRead(bytes, out header)
            || bytes.Length < HeadBytes
            || bytes[AcksAt] > (byte)AckPolicy.Quorum
            || (bytes[FlagsAt] & ~(isConditional ? ExpectedEndFlag | MirroredFlag : KafkaFlag)) > (TakesUnknownFlag | TransactionFlag)
            || !ReadyBatch.TryTrust(request[(HeadBytes + (isConditional ? sizeof(long) : 0))..], out ReadyBatch batch))
        {
            return false;
        }

        batch = batch with { ExpectedEnd = isConditional ? new Offset(BinaryPrimitives.ReadInt64BigEndian(bytes[HeadBytes..])) : null };
        long field = BinaryPrimitives.ReadInt64BigEndian(batch.Bytes.Span);
        append = new BatchAppend(batch with { Gap = (bytes[FlagsAt] & GapFlag) != 0 ? field : 0 }, (AckPolicy)bytes[AcksAt])
        {
            Transaction = (bytes[FlagsAt] & TransactionFlag) != 0 ? field : 0,
            TakesUnknownProducers = (bytes[FlagsAt] & TakesUnknownFlag) != 0,
            IsFromKafka = (bytes[FlagsAt] & (KafkaFlag | TakesUnknownFlag)) != 0, // Release 0.3 may set only the second flag.
            IsMirrored = (bytes[FlagsAt] & MirroredFlag) != 0,
        };
        return true;
    }
}
