using System.Buffers;
using System.Globalization;
using System.Text;

namespace Walrus.Protocol;

/// <summary>Writes commands as whole frames. See also <see cref="RequestParser"/>.</summary>
internal static partial class RequestWriter
{
    private const int NumberBytesMax = 20;

    private static ReadOnlySpan<byte> Blank => " "u8;

    /// <summary>
    /// Writes a <c>REGISTER topic [partitions]</c> request. A partition count of 1 is omitted, because the original Walrus broker does not
    /// support that argument.
    /// </summary>
    public static void WriteRegister(IBufferWriter<byte> output, TopicName topic, int partitions)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(partitions, 1);
        Span<byte> number = stackalloc byte[NumberBytesMax];
        Write(output, CommandWords.Register, topic, partitions == 1 ? [] : Format(partitions, number));
    }

    /// <summary>The size of a PUT frame, including its header.</summary>
    public static long PutFrameBytes(TopicName topic, int payloadBytes) =>
        (long)FrameWriter.HeaderBytes
        + CommandWords.Put.Length
        + Blank.Length
        + NameBytes(topic)
        + Blank.Length
        + payloadBytes;

    /// <summary>Writes a <c>PUT topic payload</c> request. The broker rejects a payload that is not valid UTF-8.</summary>
    public static void WritePut(IBufferWriter<byte> output, TopicName topic, ReadOnlySpan<byte> payload) =>
        payload.CopyTo(BeginPut(output, topic, payload.Length));

    /// <summary>Writes a <c>PUT topic payload</c> request, and encodes the text directly into the output.</summary>
    /// <param name="output">Receives the frame.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="payload">The text. A lone surrogate is encoded as the replacement character.</param>
    /// <param name="payloadBytes">The payload's length in UTF-8, from <see cref="Encoding.GetByteCount(string)"/>.</param>
    public static void WritePut(IBufferWriter<byte> output, TopicName topic, string payload, int payloadBytes) =>
        Encoding.UTF8.GetBytes(payload, BeginPut(output, topic, payloadBytes));

    /// <summary>Writes the frame except for the payload, and returns the payload's span. Fill it before the next write.</summary>
    private static Span<byte> BeginPut(IBufferWriter<byte> output, TopicName topic, int payloadBytes)
    {
        ArgumentNullException.ThrowIfNull(output);
        int frameBytes = checked((int)PutFrameBytes(topic, payloadBytes));
        Span<byte> frame = output.GetSpan(frameBytes)[..frameBytes];
        FrameWriter.WriteHeader(frame, frameBytes - FrameWriter.HeaderBytes);
        Span<byte> rest = Append(Append(frame[FrameWriter.HeaderBytes..], CommandWords.Put), Blank);
        rest = Append(rest[Encoding.UTF8.GetBytes(topic.Value, rest)..], Blank);
        output.Advance(frameBytes);
        return rest;
    }

    /// <summary>Writes a <c>GET topic</c> request, which consumes the next record.</summary>
    public static void WriteGet(IBufferWriter<byte> output, TopicName topic) => Write(output, CommandWords.Get, topic, []);

    /// <summary>
    /// Writes a <c>FETCH topic segment index [partition [id]]</c> request. The optional arguments are written only when needed.
    /// </summary>
    public static void WriteFetch(IBufferWriter<byte> output, TopicName topic, SegmentNumber segment, long index, int partition, TopicId id)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        Span<byte> numbers = stackalloc byte[(4 * NumberBytesMax) + 3];
        int length = Format(segment.Value, numbers).Length;
        numbers[length++] = (byte)' ';
        length += Format(index, numbers[length..]).Length;
        if (partition != 0 || id != TopicId.None)
        {
            numbers[length++] = (byte)' ';
            length += Format(partition, numbers[length..]).Length;
        }

        if (id != TopicId.None)
        {
            numbers[length++] = (byte)' ';
            length += Format(id.Value, numbers[length..]).Length;
        }

        Write(output, CommandWords.Fetch, topic, numbers[..length]);
    }

    /// <summary>Writes a <c>STATE topic</c> request, which queries a topic's segments and their leaders.</summary>
    public static void WriteState(IBufferWriter<byte> output, TopicName topic) => Write(output, CommandWords.State, topic, []);

    /// <summary>Writes a <c>METRICS</c> request, which queries the node's Raft state.</summary>
    public static void WriteMetrics(IBufferWriter<byte> output) => FrameWriter.Write(output, CommandWords.Metrics);

    /// <summary>Writes a <c>TOPICS</c> request, which lists the topics.</summary>
    public static void WriteTopics(IBufferWriter<byte> output) => FrameWriter.Write(output, CommandWords.Topics);

    private static void Write(IBufferWriter<byte> output, ReadOnlySpan<byte> word, TopicName topic, ReadOnlySpan<byte> arguments)
    {
        ArgumentNullException.ThrowIfNull(output);
        int bodyBytes = word.Length
            + Blank.Length
            + NameBytes(topic)
            + (arguments.IsEmpty ? 0 : Blank.Length + arguments.Length);
        Span<byte> frame = output.GetSpan(FrameWriter.HeaderBytes + bodyBytes);
        FrameWriter.WriteHeader(frame, bodyBytes);
        Span<byte> rest = Append(Append(frame[FrameWriter.HeaderBytes..], word), Blank);
        rest = rest[Encoding.UTF8.GetBytes(topic.Value, rest)..];
        if (!arguments.IsEmpty)
        {
            Append(Append(rest, Blank), arguments);
        }

        output.Advance(FrameWriter.HeaderBytes + bodyBytes);
    }

    private static int NameBytes(TopicName topic) => Encoding.UTF8.GetByteCount(topic.Value);

    private static Span<byte> Append(Span<byte> destination, ReadOnlySpan<byte> source)
    {
        source.CopyTo(destination);
        return destination[source.Length..];
    }

    private static ReadOnlySpan<byte> Format(long number, Span<byte> destination)
    {
        number.TryFormat(destination, out int written, default, CultureInfo.InvariantCulture);
        return destination[..written];
    }
}
