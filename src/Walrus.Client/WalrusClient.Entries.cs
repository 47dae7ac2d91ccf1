using System.Buffers;
using System.Globalization;
using System.Text;
using Walrus.Client.Telemetry;
using Walrus.Protocol;

namespace Walrus.Client;

public sealed partial class WalrusClient
{
    /// <summary>Appends an entry with a key, headers and timestamp, and returns its partition and offset once acknowledged.</summary>
    /// <param name="topic">A registered topic.</param>
    /// <param name="entry">The entry.</param>
    /// <param name="partition">The zero-based partition. Null selects the partition by key, or round-robin if there is no key.</param>
    /// <param name="cancellationToken">Stops the wait; the entry may still be stored.</param>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal Task<ProducedEntry> PutAsync(
        string topic, EntryData entry, int? partition = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(entry);
        ArgumentOutOfRangeException.ThrowIfNegative(partition ?? 0, nameof(partition));
        TopicName name = NameOf(topic);
        return ClientTelemetry.SendAsync(name.Value, _time, () => PutEntryAsync(name, entry, partition, cancellationToken));
    }

    private async Task<ProducedEntry> PutEntryAsync(TopicName name, EntryData entry, int? partition, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> frame = FrameOf(name, entry.ToRecord(_time.GetUtcNow()), partition ?? Request.AnyPartition);
        return await AppendAsync(name, frame, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends a serialized APPEND or APPEND-AT request. Requests are sent in call order.</summary>
    /// <exception cref="WalrusException">The request failed. If the connection broke, the outcome is unknown.</exception>
    internal async Task<ProducedEntry> AppendAsync(TopicName topic, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken)
    {
        byte[] text =
            await Submit(_pipeline.Rent().AsFrame(RequestKind.Append, topic, frame), cancellationToken).AsJsonTask().ConfigureAwait(false);
        string[] words = Encoding.ASCII.GetString(text).Split(' ');
        return words.Length == 2
            && int.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out int partition)
            && long.TryParse(words[1], NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
            ? new ProducedEntry(partition, offset)
            : throw new ProtocolViolationException("The broker's response to APPEND is malformed.");
    }

    /// <summary>
    /// Returns a topic's state, creating the topic if needed. Unlike REGISTER, this requires the create permission only if the topic is
    /// missing.
    /// </summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    internal async Task<TopicState> FindOrRegisterAsync(string topic, CancellationToken cancellationToken)
    {
        try
        {
            return await StateAsync(topic, cancellationToken).ConfigureAwait(false);
        }
        catch (UnknownTopicException)
        {
            await RegisterAsync(topic, cancellationToken: cancellationToken).ConfigureAwait(false);
            return await StateAsync(topic, cancellationToken).ConfigureAwait(false);
        }
    }

    internal Task<TopicState> FindTopicAsync(string topic, bool creates, CancellationToken cancellationToken) =>
        creates ? FindOrRegisterAsync(topic, cancellationToken) : StateAsync(topic, cancellationToken);

    /// <summary>Returns the records from a position, or null at the segment's end.</summary>
    /// <exception cref="WalrusException">The request failed.</exception>
    async Task<ReadBlock?> IReadRequests.ReadBlockAsync(BlockRequest request, CancellationToken cancellationToken)
    {
        FetchedEntry? read = await Submit(_pipeline.Rent().AsRead(request), cancellationToken).AsFetchedTask().ConfigureAwait(false);
        return read is not { } response ? null
            : RecordBatchReader.TryRead(response.Payload, out Offset next) is { } records && next > Offset.Zero
                ? new ReadBlock(new Offset(response.Next), records, next)
            : throw new ProtocolViolationException("The broker's response to READ is malformed.");
    }

    private ValueTask PutTextAsync(TopicName topic, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken)
    {
        RequireFits(topic, payload.Length);
        return Submit(_pipeline.Rent().AsPut(topic, payload), cancellationToken).AsTask();
    }

    /// <summary>
    /// Puts an entry and records its span and metrics. This is a separate method, so that the closure is allocated only when telemetry is
    /// enabled.
    /// </summary>
    private async ValueTask MeasureAsync(TopicName topic, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken) =>
        _ = await ClientTelemetry.SendAsync(topic.Value, _time, async () =>
        {
            await PutTextAsync(topic, payload, cancellationToken).ConfigureAwait(false);
            return true;
        }).ConfigureAwait(false);

    private ReadOnlyMemory<byte> FrameOf(TopicName topic, in BatchRecord record, int partition)
    {
        long bytes =
            RecordBatchWriter.OverheadBytes + RecordBatchWriter.RecordBytesMax(record) + RequestWriter.AppendOverheadBytesMax(topic);
        if (bytes > _frameBytesMax)
        {
            throw new ArgumentException(
                $"The entry is too large: its request needs up to {bytes} bytes, "
                    + $"but {nameof(WalrusClientOptions.MaxFrameBytes)} is {_frameBytesMax}.",
                nameof(record));
        }

        ArrayBufferWriter<byte> frame = new((int)bytes);
        RequestWriter.WriteAppend(frame, topic, partition, RecordBatchWriter.Write([record]));
        return frame.WrittenMemory;
    }
}
