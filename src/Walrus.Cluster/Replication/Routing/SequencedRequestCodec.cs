using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Encodes a forwarded idempotent batch: append header, producer ID, epoch, sequence, value lengths and values
/// (docs/internals/formats/producers.md).
/// </summary>
internal static class SequencedRequestCodec
{
    // The position of the value lengths in the request, after the producer fields and the record count.
    private const int LengthsAt = AppendRequestCodec.HeaderBytes + sizeof(long) + sizeof(short) + sizeof(int) + sizeof(int);

    /// <summary>Bytes before the values.</summary>
    public static int HeadBytes(int entries) => LengthsAt + (entries * sizeof(int));

    public static void Write(Span<byte> into, in AppendRequestHeader header, in ProducerStamp stamp, ReadOnlySpan<int> lengths)
    {
        AppendRequestCodec.Write(into, header);
        SpanWriter writer = new(into[AppendRequestCodec.HeaderBytes..]);
        writer.Int64(stamp.Id.Value);
        writer.UInt16((ushort)stamp.Epoch.Value);
        writer.Int32(stamp.First.Value);
        writer.Int32(lengths.Length);
        foreach (int length in lengths)
        {
            writer.Int32(length);
        }
    }

    /// <summary>Decodes and validates a request. The values are a slice of <paramref name="request"/>.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> request, out AppendRequestHeader header, out SequencedEntries entries)
    {
        SpanReader reader = new(request.Span);
        bool hasHeader = AppendRequestCodec.TryRead(reader.Bytes(AppendRequestCodec.HeaderBytes), out header);
        ProducerStamp stamp =
            new(new ProducerId(reader.Int64()), new ProducerEpoch((short)reader.UInt16()), new SequenceNumber(reader.Int32(int.MaxValue)));
        int[] lengths = new int[reader.Int32(Math.Min(ProducerLimits.ProducerBatchEntriesMax, reader.Remaining / sizeof(int)))];
        for (int index = 0; index < lengths.Length; index++)
        {
            lengths[index] = reader.Int32();
        }

        entries = new SequencedEntries(stamp, lengths, request[^reader.Remaining..]);
        return hasHeader && !reader.IsFailed && entries.IsSound;
    }
}
