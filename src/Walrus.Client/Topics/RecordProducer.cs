using System.Collections.Concurrent;
using Walrus.Client.Producing;
using Walrus.Client.Telemetry;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Serializes records for a <see cref="WalrusProducer"/>, and waits while its buffer is full.</summary>
internal sealed class RecordProducer(WalrusProducer producer, RecordSerializers serializers, ScheduleRoutes schedules, TimeProvider time)
    : IRecordProducer
{
    // Keeps the order of calls while an earlier one awaits its serializer or buffer space.
    private readonly ConcurrentDictionary<TopicName, SemaphoreSlim> _turns = [];

    /// <summary>Returns a topic's partitions. In an older topic without a partitioner, this producer keeps its CRC-32.</summary>
    public static async Task<TopicState> FindTopicAsync(
        WalrusClient client, string topic, bool creates, CancellationToken cancellationToken)
    {
        TopicState state = await client.FindTopicAsync(topic, creates, cancellationToken).ConfigureAwait(false);
        string owner = state.ScheduleTarget ?? topic; // A schedule topic uses its target's partitioner.
        return state is { Partitioner: Partitioner.Crc32C, Partitions.Count: > 1 }
            && (await client.DescribeAsync(owner, cancellationToken).ConfigureAwait(false)).OwnSettings.Partitioner is null
                ? state with { Partitioner = Partitioner.Crc32 }
                : state;
    }

    public async Task<RecordPosition> ProduceAsync<T>(
        string topic, ProducerRecord<T> record, CancellationToken cancellationToken = default) =>
        (await ProduceBatchAsync(topic, [record], cancellationToken).ConfigureAwait(false))[0];

    public Task<IReadOnlyList<RecordPosition>> ProduceBatchAsync<T>(
        string topic, IEnumerable<ProducerRecord<T>> records, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(records);
        TopicName name = new(topic);

        // Serialize each record before the next is enumerated, because the enumeration may reuse a buffer.
        Task<SerializedRecord>[] all = [.. records.Select(record => SerializeAsync(name, record, cancellationToken))];
        return ClientTelemetry.IsOn
            ? ClientTelemetry.SendAsync(topic, time, () => SendAsync(name, all, cancellationToken), all.Length)
            : SendAsync(name, all, cancellationToken);
    }

    /// <summary>Serializes and checks a record that is sent later, and adds the current trace context. Needs no broker.</summary>
    public async Task<SerializedRecord> SerializeForLaterAsync<T>(
        TopicName topic, ProducerRecord<T> record, CancellationToken cancellationToken)
    {
        SerializedRecord serialized = await SerializeAsync(topic, record, cancellationToken).ConfigureAwait(false);
        _ = Prepare(topic, serialized);
        if (serialized.DeliverAt is { } due)
        {
            schedules.CheckWithoutBroker(topic, due);
        }

        EntryData data = serialized.Data;
        IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> traced = ClientTelemetry.WithTrace(data.Headers);
        return serialized with { Data = new() { Key = data.Key, Value = data.Value, Headers = traced, Time = data.Time } };
    }

    /// <summary>
    /// Produces results of <see cref="SerializeForLaterAsync"/> for one partition, each in the trace that its headers name. No record is
    /// stored without those before it. Returns their tasks, which end at the first that could not be sent.
    /// </summary>
    public async Task<List<Task>> ProduceInOrderAsync(TopicName topic, IEnumerable<SerializedRecord> records)
    {
        List<Task> puts = [];
        ProducerItem? previous = null;
        try
        {
            foreach (SerializedRecord record in records)
            {
                ProducerItem item = Prepare(topic, record).Item;
                item.Previous = previous;
                TopicName destination = topic;
                if (record.DeliverAt is { } due)
                {
                    destination = await schedules.FindAsync(topic, due, CancellationToken.None).ConfigureAwait(false);
                }

                await producer.EnqueueAsync(destination, item, CancellationToken.None).ConfigureAwait(false);
                puts.Add(ClientTelemetry.IsOn ? Trace(item, record) : item.Task);
                previous = item;
            }
        }
        catch (Exception failure)
        {
            puts.Add(Task.FromException(failure));
        }

        return puts;

        Task Trace(ProducerItem item, SerializedRecord record) =>
            ClientTelemetry.SendAsync(topic.Value, time, () => item.Task, parent: ClientTelemetry.ContextOf(record.Data.FindHeader));
    }

    /// <summary>Completes when all earlier calls have succeeded or failed.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        foreach (SemaphoreSlim turn in _turns.Values)
        {
            await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
            turn.Release();
        }

        await producer.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<RecordPosition>> SendAsync(
        TopicName topic, Task<SerializedRecord>[] serializing, CancellationToken cancellationToken)
    {
        Task<PreparedRecord[]> preparing = PrepareAsync(topic, serializing);
        SemaphoreSlim turn = _turns.GetOrAdd(topic, static _ => new SemaphoreSlim(1));
        PreparedRecord[] records;
        await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            records = await preparing.ConfigureAwait(false);
            TopicName schedule = topic;
            if (records.Max(static record => record.DeliverAt) is { } latest)
            {
                schedule = await schedules.FindAsync(topic, latest, cancellationToken).ConfigureAwait(false);
            }

            foreach (PreparedRecord record in records)
            {
                TopicName destination = record.DeliverAt is null ? topic : schedule;
                await producer.EnqueueAsync(destination, record.Item, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            turn.Release();
        }

        Task<ProducedEntry>[] puts = Array.ConvertAll(records, static record => record.Item.Task);
        ProducedEntry[] stored = await Task.WhenAll(puts).WaitAsync(cancellationToken).ConfigureAwait(false);
        return Array.ConvertAll(stored, static entry => new RecordPosition(entry.Partition, entry.Offset));
    }

    /// <summary>Adds the current time and trace context, and checks the sizes.</summary>
    private async Task<PreparedRecord[]> PrepareAsync(TopicName topic, Task<SerializedRecord>[] serializing)
    {
        SerializedRecord[] records = await Task.WhenAll(serializing).ConfigureAwait(false);
        return Array.ConvertAll(records, record => Prepare(topic, record));
    }

    private PreparedRecord Prepare(TopicName topic, SerializedRecord record)
    {
        PutTarget target = record.Partition is { } partition ? PutTarget.Partition(partition) : default;
        ProducerItem item = producer.Prepare(record.Data, target);
        producer.Require(topic, item.Bytes);
        return new PreparedRecord(item, record.DeliverAt);
    }

    /// <summary>Copies the key and the headers before the first await, and the value as soon as the serializer returns it.</summary>
    private async Task<SerializedRecord> SerializeAsync<T>(TopicName topic, ProducerRecord<T> record, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(record);
        IRecordSerializer<T> serializer = serializers.For<T>();
        ReadOnlyMemory<byte>? key = RecordCopy.Of(record.KeyBytes);
        RecordHeaders headers = new(RecordCopy.Of(record.Headers));
        _ = headers.Remove(RetriedRecords.OnlyGroupHeader); // A copy of a retried record is for every group.
        if (record.DeliverAt is { } due)
        {
            headers[ScheduleNames.DeliverAtHeader] = ScheduleNames.FormatTime(due);
        }

        ReadOnlyMemory<byte>? value = null;
        if (record.Value is not null)
        {
            value = await serializer.SerializeAsync(record.Value, new(topic.Value, headers), cancellationToken).ConfigureAwait(false);
        }

        // A serializer may reuse its buffers too, for the value and for the headers that it adds.
        EntryData data = new() { Key = key, Value = RecordCopy.Of(value), Headers = RecordCopy.Of(headers), Time = record.Timestamp };
        return new SerializedRecord(data, record.Partition, record.DeliverAt);
    }

    private readonly record struct PreparedRecord(ProducerItem Item, DateTimeOffset? DeliverAt);
}
