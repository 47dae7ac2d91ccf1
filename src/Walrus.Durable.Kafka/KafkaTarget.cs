using System.Collections.Concurrent;
using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Durable.Forwarding;
using Walrus.Durable.Outbox;

namespace Walrus.Durable.Kafka;

/// <summary>
/// Forwards entries to Kafka with librdkafka's idempotent producer. Each producer instance gets a new producer ID, so Kafka cannot
/// deduplicate across instances. A new instance therefore first scans the partition for entries that were already delivered.
/// </summary>
internal sealed class KafkaTarget : IDurableTarget
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly ClientConfig _config;
    private readonly Guid _log;
    private readonly KafkaTimeouts _timeouts;
    private readonly TimeProvider _time;
    private ProducerInstance? _instance;
    private long _quietSince;
    private volatile string? _problem;

    public KafkaTarget(ClientConfig config, Guid log, KafkaTimeouts timeouts, TimeProvider time)
    {
        ShippedLibrdkafka.Prefer();
        _config = Copy(config);
        _log = log;
        _timeouts = timeouts;
        _time = time;
        _quietSince = time.GetTimestamp();
    }

    /// <inheritdoc/>
    public string? Problem => _problem;

    /// <inheritdoc/>
    public Partitioner OriginalPartitioner => Partitioner.Murmur2;

    /// <summary>The hash of keys. Kafka's protocol does not show a topic's.</summary>
    public Partitioner Partitioner { get; init; } = Partitioner.Murmur2;

    /// <inheritdoc/>
    public Task<Route> FindRouteAsync(TopicName topic, CancellationToken cancellationToken) => Task.Run(
        () =>
        {
            try
            {
                using IAdminClient admin = new DependentAdminClientBuilder(CurrentInstance().Producer.Handle).Build();
                TopicMetadata found = admin.GetMetadata(topic.Value, AnswerMax).Topics.Single();
                return found.Partitions.Count > 0
                    ? new Route(found.Partitions.Count, Partitioner)
                    : throw new TargetException($"{topic}: {found.Error.Reason}");
            }
            catch (KafkaException failure)
            {
                throw new TargetException(failure.Error.Reason, innerException: failure);
            }
            catch (ObjectDisposedException replaced)
            {
                throw new TargetException(
                    $"{topic}: the request was interrupted because the Kafka producer was recreated.", innerException: replaced);
            }
        },
        cancellationToken);

    /// <inheritdoc/>
    public async Task<LaneState> BeginAsync(
        TargetPartition place, LaneState? state, long first, bool needsRescan, CancellationToken cancellationToken)
    {
        if (state is { IsSettled: true } known && !needsRescan)
        {
            return known;
        }

        if (state is not null)
        {
            // Wait before scanning the partition, because the broker may still execute requests of the previous producer instance.
            TimeSpan late = _timeouts.LateMax - _time.GetElapsedTime(Volatile.Read(ref _quietSince));
            await Task.Delay(late > TimeSpan.Zero ? late : TimeSpan.Zero, _time, cancellationToken).ConfigureAwait(false);
        }

        return await Task.Run(() => Look(place, state ?? new LaneState(first, -1), cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<LaneState> SendAsync(
        TargetPartition place, LaneState state, IReadOnlyList<StoredEntry> entries, CancellationToken cancellationToken)
    {
        ProducerInstance instance = CurrentInstance();
        try
        {
            List<Task<DeliveryResult<byte[]?, byte[]?>>> sent = Produce(instance, place, entries);
            Task<int> counting = CountDeliveredAsync(sent);
            Task first = await Task.WhenAny(counting, instance.Ended).WaitAsync(_timeouts.SilenceMax, _time, cancellationToken)
                .ConfigureAwait(false);
            if (first == instance.Ended)
            {
                throw new TargetException(
                    $"{place}: the request was interrupted because the Kafka producer was recreated.", needsRescan: true);
            }

            int delivered = await counting.ConfigureAwait(false);
            if (delivered < sent.Count)
            {
                HandleRejection(instance, place, sent, delivered);
            }

            _problem = null;
            instance.Started[place] = true;
            DeliveryResult<byte[]?, byte[]?> last = await sent[delivered - 1].ConfigureAwait(false);
            return state with { Next = entries[delivered - 1].Number + 1, From = last.Offset.Value + 1 };
        }
        catch (Exception failure) when (failure is KafkaException or TimeoutException or ObjectDisposedException)
        {
            // Replace the producer, so that later entries cannot overtake the failed one. ObjectDisposedException means that another
            // partition already replaced it.
            Replace(instance);
            string reason = (failure as KafkaException)?.Error.Reason ?? _problem ?? "the brokers do not respond.";
            throw new TargetException($"{place}: {reason}", needsRescan: true, failure);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        ProducerInstance? instance;
        lock (_gate)
        {
            (instance, _instance) = (_instance, null);
        }

        await Task.Run(() => instance?.End()).ConfigureAwait(false);
    }

    /// <summary>Copies a client configuration. Confluent.Kafka's own copy constructors would share the original's dictionary.</summary>
    private static ClientConfig Copy(ClientConfig config) => new(config.ToDictionary(StringComparer.Ordinal));

    /// <summary>
    /// Reads the next record, ignoring group authorization errors. Confluent.Kafka requires a group ID and librdkafka looks up its
    /// coordinator, but this consumer neither joins nor commits, so it needs no permission on the group.
    /// </summary>
    private static ConsumeResult<Ignore, Ignore> Consume(IConsumer<Ignore, Ignore> consumer, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return consumer.Consume(cancellationToken);
            }
            catch (ConsumeException denied) when (denied.Error.Code == ErrorCode.GroupAuthorizationFailed)
            {
                // Ignore the error: the manually assigned partition is fetched without access to the group.
            }
        }
    }

    private static Message<byte[]?, byte[]?> ToMessage(EntryData entry)
    {
        Headers headers = [];
        foreach ((string name, ReadOnlyMemory<byte>? value) in entry.Headers)
        {
            headers.Add(name, value?.ToArray());
        }

        return new Message<byte[]?, byte[]?>
        {
            Key = entry.Key?.ToArray(),
            Value = entry.Value?.ToArray(),
            Headers = headers,
            Timestamp = new Timestamp(entry.Time!.Value),
        };
    }

    /// <summary>Returns the number of entries before the first rejected one. Throws for any other failure.</summary>
    private static async Task<int> CountDeliveredAsync(List<Task<DeliveryResult<byte[]?, byte[]?>>> sent)
    {
        for (int index = 0; index < sent.Count; index++)
        {
            try
            {
                _ = await sent[index].ConfigureAwait(false);
            }
            catch (KafkaException failure) when (KafkaRejections.Of(failure, sent.Count) is not null)
            {
                return index;
            }
        }

        return sent.Count;
    }

    /// <summary>Passes the first entries to librdkafka, as long as none can overtake an entry that fails.</summary>
    private List<Task<DeliveryResult<byte[]?, byte[]?>>> Produce(
        ProducerInstance instance, TargetPartition place, IReadOnlyList<StoredEntry> entries)
    {
        // Kafka accepts any sequence number from a producer that it does not know, even after it has rejected an earlier batch.
        int count = instance.Started.ContainsKey(place) ? entries.Count : 1;
        TopicPartition partition = new(place.Topic.Value, place.Partition);
        List<Task<DeliveryResult<byte[]?, byte[]?>>> sent = [];
        foreach (StoredEntry entry in entries.Take(count))
        {
            sent.Add(instance.Producer.ProduceAsync(partition, ToMessage(entry.ToSend(_log)), CancellationToken.None));
            if (sent[^1].IsFaulted)
            {
                break; // An entry that librdkafka rejects at once takes no sequence number, so the next one would be stored.
            }
        }

        return sent;
    }

    /// <summary>Returns if the entries before the rejected one can be confirmed. The next send then begins with that one.</summary>
    /// <exception cref="TargetException">No entry was delivered, or an earlier attempt may have stored the rejected ones.</exception>
    private void HandleRejection(
        ProducerInstance instance, TargetPartition place, List<Task<DeliveryResult<byte[]?, byte[]?>>> sent, int delivered)
    {
        Exception failure = sent[delivered].Exception!.InnerException!;
        Replace(instance); // With the gapless guarantee, a rejection by the broker is fatal to the producer.
        bool needsRescan = !KafkaRejections.IsNotStored(failure);
        if (delivered == 0 || needsRescan)
        {
            throw new TargetException($"{place}: {failure.Message}", needsRescan, failure)
            {
                Rejection = delivered == 0 ? KafkaRejections.Of(failure, sent.Count) : null,
            };
        }
    }

    private ProducerInstance CurrentInstance()
    {
        lock (_gate)
        {
            return _instance ??= new ProducerInstance(_config, error => _problem = error.Reason);
        }
    }

    private void Replace(ProducerInstance instance)
    {
        lock (_gate)
        {
            if (_instance != instance)
            {
                return;
            }

            _instance = null;
            Volatile.Write(ref _quietSince, _time.GetTimestamp());
        }

        instance.End();
    }

    /// <summary>Scans the partition from the last checkpoint, and uses the entry headers to find the first undelivered entry.</summary>
    private LaneState Look(TargetPartition place, LaneState last, CancellationToken cancellationToken)
    {
        ConsumerConfig config = new(Copy(_config))
        {
            GroupId = "walrus-durable",
            EnableAutoCommit = false,
            EnablePartitionEof = true,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        };
        TopicPartition partition = new(place.Topic.Value, place.Partition);
        try
        {
            using IConsumer<Ignore, Ignore> consumer =
                new ConsumerBuilder<Ignore, Ignore>(config).SetErrorHandler((_, error) => _problem = error.Reason).Build();
            WatermarkOffsets ends = consumer.QueryWatermarkOffsets(partition, AnswerMax);
            if (last.From < 0)
            {
                return last with { From = ends.High.Value };
            }

            consumer.Assign(new TopicPartitionOffset(partition, Math.Max(last.From, ends.Low.Value)));
            (long next, long from) = (last.Next, last.From);
            while (Consume(consumer, cancellationToken) is { IsPartitionEOF: false } result)
            {
                from = result.Offset.Value + 1;
                string? header = result.Message.Headers.TryGetLastBytes(DurableProducer.EntryHeader, out byte[] bytes)
                    ? Encoding.ASCII.GetString(bytes)
                    : null;
                next = StoredEntry.NumberOf(header, _log) is { } number ? Math.Max(next, number + 1) : next;
            }

            return last with { Next = next, From = from };
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.TopicAuthorizationFailed)
        {
            // Without read permission the scan is impossible, so duplicates can occur. Consumers can detect them by the walrus-entry
            // header.
            return last with { From = Math.Max(last.From, 0) };
        }
        catch (KafkaException failure)
        {
            throw new TargetException($"{place}: {failure.Error.Reason}", needsRescan: true, failure);
        }
    }

    /// <summary>One librdkafka producer. It is replaced when it can no longer guarantee ordering.</summary>
    private sealed class ProducerInstance
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ProducerInstance(ClientConfig config, Action<Error> report) =>
            Producer = new ProducerBuilder<byte[]?, byte[]?>(new ProducerConfig(Copy(config))
            {
                EnableIdempotence = true,
                EnableGaplessGuarantee = true,
                // No per-message timeout: instead, the whole producer is replaced if a batch is not acknowledged within SilenceMax.
                MessageTimeoutMs = 0,
            }).SetErrorHandler((_, error) => report(error)).Build();

        public IProducer<byte[]?, byte[]?> Producer { get; }

        /// <summary>The partitions that have stored an entry of this producer.</summary>
        public ConcurrentDictionary<TargetPartition, bool> Started { get; } = [];

        public Task Ended => _ended.Task;

        public void End()
        {
            _ = _ended.TrySetResult();
            Producer.Dispose();
        }
    }
}
