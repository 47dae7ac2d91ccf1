using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>
/// Reads in rounds. One request finds all end offsets, and each partition with new records is then read up to its end. Memory and idle
/// polls therefore do not grow with the number of partitions.
/// </summary>
internal sealed partial class RecordReader(WalrusClient client, RecordSerializers serializers, bool createsTopics, ILogger log)
    : IRecordReader
{
    private const int LoggedTypesMax = 100;

    public IAsyncEnumerable<TopicRecord<T>> ReadAsync<T>(
        string topic, ReaderOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topic);
        options ??= new();
        ArgumentNullException.ThrowIfNull(options.Start);
        _ = serializers.For<T>();
        return ReadValuesAsync<T>(new TopicName(topic), options, cancellationToken);
    }

    private async IAsyncEnumerable<TopicRecord<T>> ReadValuesAsync<T>(
        TopicName topic, ReaderOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        HashSet<string> loggedTypes = [];
        await foreach (LogEntry entry in ReadRoundsAsync(topic, options, cancellationToken).ConfigureAwait(false))
        {
            cancellationToken.ThrowIfCancellationRequested();
            RecordContext context = new(topic.Value, new(entry.Data.Headers));
            RecordPosition position = new(entry.Partition, entry.Offset);
            T value;
            try
            {
                value = await serializers.DeserializeAsync<T>(entry.Data.Value, context, position, cancellationToken).ConfigureAwait(false);
            }
            catch (RecordDeserializationException invalid) when (invalid.InnerException is UnhandledTypeException other)
            {
                if (other.UnknownName is { } name && loggedTypes.Count < LoggedTypesMax && loggedTypes.Add(name))
                {
                    LogSkipsType(log, typeof(T).Name, topic.Value, name);
                }

                continue;
            }
            catch (RecordDeserializationException invalid) when (options.OnInvalidValue is { } skip)
            {
                skip(invalid);
                continue;
            }

            yield return new TopicRecord<T>(topic.Value, position, entry.Data, context.Headers, value);
        }
    }

    private async IAsyncEnumerable<LogEntry> ReadRoundsAsync(
        TopicName topic, ReaderOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        TopicState state =
            await client.FindTopicAsync(topic.Value, createsTopics && options.Follow, cancellationToken).ConfigureAwait(false);
        Dictionary<int, long> next = await options.Start.ResolveAsync(client, topic.Value, state, cancellationToken).ConfigureAwait(false);
        ReadOptions reading = new() { AlwaysRetries = true };
        reading = options.Follow ? reading with { RetryFor = TimeSpan.MaxValue } : reading;
        EntryReader ends = new(client, topic, reading, client.Time, state.Id);
        PollDelay poll = new(client.Time, reading.PollDelayMin, reading.PollDelayMax);
        while (true)
        {
            foreach (PartitionState partition in state.Partitions)
            {
                (int number, long end) = (partition.Partition, partition.ReadableEnd ?? long.MaxValue);
                if (next.GetValueOrDefault(number, partition.StartOffset) >= end)
                {
                    continue;
                }

                ReadFrom from = next.TryGetValue(number, out long offset) ? ReadFrom.Offset(offset) : ReadFrom.Start;
                EntryReader reader = new(client, topic, reading with { Partition = number }, client.Time, state.Id);
                await foreach (LogEntry entry in reader.ReadAsync(from, cancellationToken).ConfigureAwait(false))
                {
                    yield return entry;
                    poll.Reset();
                    next[number] = entry.Offset + 1;
                    if (entry.Offset + 1 >= end)
                    {
                        break;
                    }
                }

                if (reader.EndOffset is { } reached)
                {
                    next[number] = reached;
                }
            }

            if (!options.Follow)
            {
                yield break;
            }

            await poll.WaitAsync(cancellationToken).ConfigureAwait(false);
            state = await ends.RefreshAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    [LoggerMessage(
        39,
        LogLevel.Warning,
        "The reader of {Type} in topic {Topic} skips the records of the unknown type '{Name}'. If that is another name of its class, add "
            + "[RecordTypeName] to the class")]
    private static partial void LogSkipsType(ILogger logger, string type, string topic, string name);
}
