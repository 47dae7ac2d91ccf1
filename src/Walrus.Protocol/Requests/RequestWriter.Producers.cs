using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text.Unicode;

namespace Walrus.Protocol;

internal static partial class RequestWriter
{
    /// <summary>The maximum size of a number and its separator.</summary>
    private const int ItemBytesMax = NumberBytesMax + 1;

    /// <summary>Writes a <c>PRODUCER</c> request, which allocates a producer ID.</summary>
    public static void WriteProducer(IBufferWriter<byte> output) => FrameWriter.Write(output, CommandWords.Producer);

    /// <summary>The maximum size of a PRODUCE frame, excluding the payload.</summary>
    public static long ProduceOverheadBytesMax(TopicName topic, int entries) =>
        (long)FrameWriter.HeaderBytes
        + CommandWords.Produce.Length
        + Blank.Length
        + NameBytes(topic)
        + Blank.Length
        + ((4L + entries) * ItemBytesMax); // partition, producer, epoch, sequence, and the lengths

    /// <summary>Writes a <c>PRODUCE topic partition producer epoch sequence lengths payload</c> request.</summary>
    /// <param name="output">Receives the frame.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="partition">The partition, from 0.</param>
    /// <param name="producer">The producer, and the sequence number of the first entry.</param>
    /// <param name="entries">1 to 10,000 entries, each valid UTF-8.</param>
    public static void WriteProduce(
        IBufferWriter<byte> output, TopicName topic, int partition, ProducerStamp producer, IReadOnlyList<ReadOnlyMemory<byte>> entries)
    {
        ArgumentNullException.ThrowIfNull(output);
        ArgumentNullException.ThrowIfNull(entries);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        ArgumentOutOfRangeException.ThrowIfLessThan(entries.Count, 1, nameof(entries));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(entries.Count, ProducerLimits.ProducerBatchEntriesMax, nameof(entries));
        int payloadBytes = 0;
        for (int index = 0; index < entries.Count; index++)
        {
            payloadBytes = checked(payloadBytes + entries[index].Length);
        }

        Span<byte> frame = output.GetSpan(checked((int)ProduceOverheadBytesMax(topic, entries.Count) + payloadBytes));
        Span<byte> rest = frame[FrameWriter.HeaderBytes..];
        _ = Utf8.TryWrite(
            rest,
            CultureInfo.InvariantCulture,
            $"PRODUCE {topic.Value} {partition} {producer.Id} {producer.Epoch} {producer.First} ",
            out int written);
        for (int index = 0; index < entries.Count; index++)
        {
            rest = rest[written..];
            _ = Utf8Formatter.TryFormat(entries[index].Length, rest, out written);
            rest[written++] = index < entries.Count - 1 ? (byte)',' : (byte)' ';
        }

        rest = rest[written..];
        for (int index = 0; index < entries.Count; index++)
        {
            rest = Append(rest, entries[index].Span);
        }

        int frameBytes = frame.Length - rest.Length;
        FrameWriter.WriteHeader(frame, frameBytes - FrameWriter.HeaderBytes);
        output.Advance(frameBytes);
    }
}
