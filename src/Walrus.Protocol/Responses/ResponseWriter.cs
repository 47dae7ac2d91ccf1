using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Walrus.Protocol;

/// <summary>Writes responses as whole frames. See also <see cref="ResponseParser"/>.</summary>
internal static class ResponseWriter
{
    private const int NumberBytesMax = 20;

    /// <summary>Writes <c>OK</c>, the response to a request without a result.</summary>
    public static void WriteOk(IBufferWriter<byte> output) => FrameWriter.Write(output, ResponseWords.Ok);

    /// <summary>Writes <c>OK payload</c>, the response to GET. The space after <c>OK</c> is written even if the payload is empty.</summary>
    public static void WriteEntry(IBufferWriter<byte> output, ReadOnlySpan<byte> payload) =>
        Write(output, ResponseWords.OkAndBlank, [], payload);

    /// <summary>Writes <c>OK next payload</c>, the response to FETCH.</summary>
    /// <param name="output">Receives the frame.</param>
    /// <param name="next">The index to fetch next in the same segment.</param>
    /// <param name="payload">The entry's bytes.</param>
    public static void WriteFetched(IBufferWriter<byte> output, long next, ReadOnlySpan<byte> payload)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(next);
        Span<byte> number = stackalloc byte[NumberBytesMax];
        next.TryFormat(number, out int digits, default, CultureInfo.InvariantCulture);
        number[digits++] = (byte)' ';
        Write(output, ResponseWords.OkAndBlank, number[..digits], payload);
    }

    /// <summary>Writes the response to TAKE or RECEIVE: <c>OK</c>, followed by the entries.</summary>
    public static void WriteDelivered(IBufferWriter<byte> output, IReadOnlyList<DeliveredEntry> entries)
    {
        // Write the frame contiguously: a pipe sends each buffer segment separately, and each send wakes the receiver.
        int bodyBytes = ResponseWords.OkAndBlank.Length + DeliveredEntries.Measure(entries);
        Span<byte> frame = output.GetSpan(FrameWriter.HeaderBytes + bodyBytes);
        FrameWriter.WriteHeader(frame, bodyBytes);
        ResponseWords.OkAndBlank.CopyTo(frame[FrameWriter.HeaderBytes..]);
        DeliveredEntries.WriteInto(frame[(FrameWriter.HeaderBytes + ResponseWords.OkAndBlank.Length)..], entries);
        output.Advance(FrameWriter.HeaderBytes + bodyBytes);
    }

    /// <summary>Writes <c>EMPTY</c>, the response to GET or FETCH when no record is available.</summary>
    public static void WriteEmpty(IBufferWriter<byte> output) => FrameWriter.Write(output, ResponseWords.Empty);

    /// <summary>Writes an <c>ERR message</c> response.</summary>
    /// <param name="output">Receives the frame.</param>
    /// <param name="message">The error text, without the <c>ERR </c> prefix. See <see cref="ErrorTexts"/>.</param>
    public static void WriteError(IBufferWriter<byte> output, string message)
    {
        ArgumentNullException.ThrowIfNull(output);
        int bodyBytes = ResponseWords.ErrAndBlank.Length + Encoding.UTF8.GetByteCount(message);
        Span<byte> frame = output.GetSpan(FrameWriter.HeaderBytes + bodyBytes);
        FrameWriter.WriteHeader(frame, bodyBytes);
        ResponseWords.ErrAndBlank.CopyTo(frame[FrameWriter.HeaderBytes..]);
        Encoding.UTF8.GetBytes(message, frame[(FrameWriter.HeaderBytes + ResponseWords.ErrAndBlank.Length)..]);
        output.Advance(FrameWriter.HeaderBytes + bodyBytes);
    }

    /// <summary>Writes a response that is a bare JSON object, without an <c>OK </c> prefix.</summary>
    public static void WriteJson(IBufferWriter<byte> output, ReadOnlySpan<byte> json) => FrameWriter.Write(output, json);

    /// <summary>The response to STATE.</summary>
    public static void WriteState(IBufferWriter<byte> output, StateDocument state) =>
        WriteDocument(output, state, ProtocolJson.Default.StateDocument);

    /// <summary>The response to METRICS.</summary>
    public static void WriteMetrics(IBufferWriter<byte> output, MetricsDocument metrics) =>
        WriteDocument(output, metrics, ProtocolJson.Default.MetricsDocument);

    /// <summary>The response to TOPICS.</summary>
    public static void WriteTopics(IBufferWriter<byte> output, TopicsDocument topics) =>
        WriteDocument(output, topics, ProtocolJson.Default.TopicsDocument);

    /// <summary>The response to CLUSTER.</summary>
    public static void WriteCluster(IBufferWriter<byte> output, ClusterDocument cluster) =>
        WriteDocument(output, cluster, ProtocolJson.Default.ClusterDocument);

    /// <summary>The response to DESCRIBE.</summary>
    public static void WriteDescription(IBufferWriter<byte> output, DescriptionDocument topic) =>
        WriteDocument(output, topic, ProtocolJson.Default.DescriptionDocument);

    /// <summary>The response to DEFAULTS.</summary>
    public static void WriteDefaults(IBufferWriter<byte> output, SettingsDocument defaults) =>
        WriteDocument(output, defaults, ProtocolJson.Default.SettingsDocument);

    /// <summary><c>OK removed</c> or <c>OK draining N</c>: the response to REMOVE.</summary>
    public static void WriteRemoval(IBufferWriter<byte> output, RemovalProgress progress) => WriteEntry(output, progress.ToBytes());

    private static void WriteDocument<T>(IBufferWriter<byte> output, T document, JsonTypeInfo<T> type) =>
        FrameWriter.Write(output, JsonSerializer.SerializeToUtf8Bytes(document, type));

    private static void Write(IBufferWriter<byte> output, ReadOnlySpan<byte> word, ReadOnlySpan<byte> number, ReadOnlySpan<byte> payload)
    {
        ArgumentNullException.ThrowIfNull(output);
        int bodyBytes = checked(word.Length + number.Length + payload.Length);
        Span<byte> frame = output.GetSpan(FrameWriter.HeaderBytes + bodyBytes);
        FrameWriter.WriteHeader(frame, bodyBytes);
        Span<byte> rest = frame[FrameWriter.HeaderBytes..];
        word.CopyTo(rest);
        number.CopyTo(rest[word.Length..]);
        payload.CopyTo(rest[(word.Length + number.Length)..]);
        output.Advance(FrameWriter.HeaderBytes + bodyBytes);
    }
}
