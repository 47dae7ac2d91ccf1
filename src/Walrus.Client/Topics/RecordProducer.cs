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

    /// <summary>Returns a topic's partitions. Unless a partitioner was chosen, keys are hashed as Confluent.Kafka does.</summary>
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
        ProducerRecord<T>[] all = [.. records];
        return ClientTelemetry.IsOn
            ? ClientTelemetry.SendAsync(topic, time, () => SendAsync(name, all, cancellationToken), all.Length)
            : SendAsync(name, all, cancellationToken);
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

    private async Task<IReadOnlyList<RecordPosition>> SendAsync<T>(
        TopicName topic, ProducerRecord<T>[] records, CancellationToken cancellationToken)
    {
        Task<ProducerItem[]> serializing = SerializeAsync(topic, records, cancellationToken);
        SemaphoreSlim turn = _turns.GetOrAdd(topic, static _ => new SemaphoreSlim(1));
        ProducerItem[] items;
        await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            items = await serializing.ConfigureAwait(false);
            TopicName schedule = records.Max(static record => record.DeliverAt) is { } latest
                ? await schedules.FindAsync(topic, latest, cancellationToken).ConfigureAwait(false)
                : topic;
            for (int index = 0; index < items.Length; index++)
            {
                TopicName destination = records[index].DeliverAt is null ? topic : schedule;
                await producer.EnqueueAsync(destination, items[index], cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            turn.Release();
        }

        ProducedEntry[] stored =
            await Task.WhenAll(Array.ConvertAll(items, static item => item.Task)).WaitAsync(cancellationToken).ConfigureAwait(false);
        return Array.ConvertAll(stored, static entry => new RecordPosition(entry.Partition, entry.Offset));
    }

    private async Task<ProducerItem[]> SerializeAsync<T>(TopicName topic, ProducerRecord<T>[] records, CancellationToken cancellationToken)
    {
        IRecordSerializer<T> serializer = serializers.For<T>();
        ProducerItem[] items = new ProducerItem[records.Length];
        for (int index = 0; index < records.Length; index++)
        {
            ProducerRecord<T> record = records[index];
            ArgumentNullException.ThrowIfNull(record);
            RecordHeaders headers = new(record.Headers);
            _ = headers.Remove(DeadLetter.OnlyGroupHeader); // A copy of a retried record is for every group.
            if (record.DeliverAt is { } due)
            {
                headers[ScheduleNames.DeliverAtHeader] = ScheduleNames.FormatTime(due);
            }

            ReadOnlyMemory<byte>? value = record.Value is null
                ? default(ReadOnlyMemory<byte>?)
                : await serializer.SerializeAsync(record.Value, new(topic.Value, headers), cancellationToken).ConfigureAwait(false);
            EntryData data = new() { Key = record.KeyBytes, Value = value, Headers = [.. headers], Time = record.Timestamp };
            items[index] = producer.Prepare(data, record.Partition is { } partition ? PutTarget.Partition(partition) : default);
            producer.Require(topic, items[index].Bytes);
        }

        return items;
    }
}
