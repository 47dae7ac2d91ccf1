using System.Buffers;
using System.Globalization;
using System.Text;

namespace Walrus.Protocol;

internal static partial class RequestWriter
{
    /// <summary>The maximum size of an APPEND frame, excluding the batch.</summary>
    public static int AppendOverheadBytesMax(TopicName topic) =>
        FrameWriter.HeaderBytes + CommandWords.Append.Length + (3 * Blank.Length) + NameBytes(topic) + NumberBytesMax;

    /// <summary>Writes an <c>APPEND topic partition batch</c> request.</summary>
    /// <param name="output">Receives the frame.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="partition">
    /// The partition number, or <see cref="Request.AnyPartition"/> to let the broker choose. The broker hashes the keys, which must
    /// belong to one partition, or uses round-robin if there is no key.
    /// </param>
    /// <param name="batch">A record batch from <see cref="RecordBatchWriter"/>.</param>
    public static void WriteAppend(IBufferWriter<byte> output, TopicName topic, int partition, ReadOnlySpan<byte> batch)
    {
        ArgumentNullException.ThrowIfNull(output);
        ArgumentOutOfRangeException.ThrowIfLessThan(partition, Request.AnyPartition);
        string word = partition == Request.AnyPartition ? "-" : partition.ToString(CultureInfo.InvariantCulture);
        WriteBatch(output, $"APPEND {topic.Value} {word} ", batch);
    }

    internal static void WriteAppendAt(
        IBufferWriter<byte> output, TopicName topic, int partition, AppendCondition condition, ReadOnlySpan<byte> batch)
    {
        string mode = condition.IsMirrored ? "MIRROR" : "RESTORE";
        WriteBatch(
            output, string.Create(CultureInfo.InvariantCulture, $"APPEND-AT {topic} {condition.Topic} {condition.End} {mode} {partition} "),
            batch);
    }

    private static void WriteBatch(IBufferWriter<byte> output, string command, ReadOnlySpan<byte> batch)
    {
        byte[] head = Encoding.UTF8.GetBytes(command);
        int bodyBytes = checked(head.Length + batch.Length);
        Span<byte> frame = output.GetSpan(FrameWriter.HeaderBytes + bodyBytes);
        FrameWriter.WriteHeader(frame, bodyBytes);
        _ = Append(Append(frame[FrameWriter.HeaderBytes..], head), batch);
        output.Advance(FrameWriter.HeaderBytes + bodyBytes);
    }

    /// <summary>Writes a <c>READ topic partition segment index bytes [id]</c> request, which reads record batches.</summary>
    public static void WriteRead(
        IBufferWriter<byte> output, TopicName topic, int partition, SegmentNumber segment, long index, int bytesMax, TopicId id) =>
        WriteRead(output, topic, partition, segment, index, bytesMax, id, skipsHidden: false);

    /// <summary>
    /// Writes a <c>READ topic partition segment index bytes [id [SKIP]]</c> request. For <c>SKIP</c>, see
    /// <see cref="Request.SkipsHidden"/>.
    /// </summary>
    public static void WriteRead(
        IBufferWriter<byte> output, TopicName topic, int partition, SegmentNumber segment, long index, int bytesMax, TopicId id,
        bool skipsHidden) =>
        WriteRead(output, topic, partition, segment, index, bytesMax, id == TopicId.None ? "" : skipsHidden ? $" {id} SKIP" : $" {id}");

    /// <summary>Writes a READ request with the option <see cref="Request.ReadsUncommitted"/>.</summary>
    public static void WriteReadUncommitted(
        IBufferWriter<byte> output, TopicName topic, int partition, SegmentNumber segment, long index, int bytesMax, TopicId id) =>
        WriteRead(output, topic, partition, segment, index, bytesMax, $" {id} UNCOMMITTED");

    /// <summary>Writes a READ request with the option <see cref="Request.ReadsRetries"/>.</summary>
    public static void WriteReadWithRetries(
        IBufferWriter<byte> output, TopicName topic, int partition, SegmentNumber segment, long index, int bytesMax, TopicId id) =>
        WriteRead(output, topic, partition, segment, index, bytesMax, $" {id} RETRIES");

    private static void WriteRead(
        IBufferWriter<byte> output, TopicName topic, int partition, SegmentNumber segment, long index, int bytesMax, string tail) =>
        Write(
            output,
            CommandWords.Read,
            topic,
            Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{partition} {segment} {index} {bytesMax}{tail}")));
}
