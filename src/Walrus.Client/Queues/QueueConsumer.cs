using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>Sets up a queue, and deserializes its records for a handler or a loop.</summary>
internal sealed class QueueConsumer(WalrusClient client, RecordSerializers serializers, bool createsTopics, ILogger log) : IQueueConsumer
{
    private readonly QueueDeclaration _declaration = new(client, createsTopics, log);

    public IAsyncEnumerable<QueueRecord<T>> ReceiveAsync<T>(
        string topic, string group, QueueOptions? options = null, CancellationToken cancellationToken = default)
    {
        options = SnapshotWithoutHost(options);
        if (options.Concurrency != 1)
        {
            throw new ArgumentException("A loop handles one record at a time. For Concurrency, use ProcessAsync.", nameof(options));
        }

        if (options.HandlerTimeout is not null)
        {
            throw new ArgumentException("A loop has no handler to cancel. For HandlerTimeout, use ProcessAsync.", nameof(options));
        }

        ConsumerSettings settings = SettingsOf(topic, group, options);
        _ = serializers.For<T>();
        return EnumerateAsync<T>(settings, options, cancellationToken);
    }

    public Task ProcessAsync<T>(
        string topic,
        string group,
        Func<QueueRecord<T>, CancellationToken, Task> handler,
        QueueOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        options = SnapshotWithoutHost(options);
        ConsumerSettings settings = SettingsOf(topic, group, options);
        TypedHandler typed = HandlerOf<T>(settings, (_, record, token) => handler(record, token));
        return RunAsync(settings, options, typed.HandleAsync, cancellationToken);
    }

    public static CursorName ParseGroup(string group) => CursorName.TryParse(group, out CursorName name)
        ? name
        : throw new ArgumentException($"'{group}' is not a valid group name. Use letters, digits, '.', '_' and '-'.", nameof(group));

    /// <summary>Validates the names.</summary>
    public static ConsumerSettings SettingsOf(string topic, string group, QueueOptions options)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(group);
        return new(new TopicName(topic).Value, ParseGroup(group).Value, options.Concurrency, options.LockDuration)
        {
            MaxPrefetch = options.MaxPrefetch,
            ShutdownTimeout = options.ShutdownTimeout,
            HandlerTimeout = options.HandlerTimeout,
            SkipsUnhandledTypes = options.SkipUnhandledTypes,
            SkipsUnknownTypes = options.SkipUnknownTypes,
        };
    }

    /// <summary>Adds deserialization to a handler. Throws if the type has no serializer.</summary>
    public TypedHandler HandlerOf<T>(ConsumerSettings settings, Func<Delivery, QueueRecord<T>, CancellationToken, Task> handler)
    {
        return new(typeof(T), serializers.NamesOf<T>(), HandleAsync);

        async Task HandleAsync(Delivery delivery, HandlerDecision decision, CancellationToken cancellationToken)
        {
            if (await DeserializeAsync<T>(delivery, decision, settings, cancellationToken).ConfigureAwait(false) is { } record)
            {
                await handler(delivery, record, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    public async Task RunAsync(ConsumerSettings settings, QueueOptions options, DeliveryHandler handler, CancellationToken stopping)
    {
        try
        {
            settings = await _declaration.ApplyAsync(settings, options, stopping).ConfigureAwait(false);
            await new QueueWorkers(client, settings, log, handler).RunAsync(stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // A shutdown is the normal end.
        }
    }

    private static QueueOptions SnapshotWithoutHost(QueueOptions? options) => options?.CreateInbox is null
        ? (options ?? new()).Snapshot()
        : throw new ArgumentException("An inbox needs the scope of a hosted handler. For UseInbox, use AddQueueHandler.", nameof(options));

    private static async ValueTask<HeldRecord> NextAsync(QueueSession session)
    {
        try
        {
            return await session.NextAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            session.Faults.ThrowIfAny();
            throw;
        }
    }

    private async IAsyncEnumerable<QueueRecord<T>> EnumerateAsync<T>(
        ConsumerSettings settings, QueueOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        settings = await _declaration.ApplyAsync(settings, options, cancellationToken).ConfigureAwait(false);
        QueueSession session = new(client, settings, log, cancellationToken);
        await using ConfiguredAsyncDisposable closing = session.ConfigureAwait(false);
        while (true)
        {
            HeldRecord held = await NextAsync(session).ConfigureAwait(false);
            try
            {
                QueueRecord<T>? record = null;
                try
                {
                    record = await DeserializeAsync<T>(held.Delivery, held.Decision, settings, cancellationToken).ConfigureAwait(false);
                }
                catch (Exception failure) when (failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
                {
                    QueueWorkers.Fail(held, failure, log);
                }

                if (record is null)
                {
                    continue;
                }

                yield return record;

                // Accepting it here would lose records in a caller that buffers them, such as Parallel.ForEachAsync.
                if (held.Decision.Made is null)
                {
                    throw new InvalidOperationException(
                        $"The record at partition {record.Partition}, offset {record.Offset} of topic {record.Topic} has no outcome. "
                            + "Call Accept, Release or Reject before the loop continues, or use ProcessAsync.");
                }
            }
            finally
            {
                held.Decision.TryMake(cancellationToken.IsCancellationRequested ? DeliveryOutcome.Cancel : DeliveryOutcome.Release);
                session.Finish(held);
            }
        }
    }

    /// <summary>Returns null for a record that is skipped because of its type.</summary>
    private async ValueTask<QueueRecord<T>?> DeserializeAsync<T>(
        Delivery delivery, HandlerDecision decision, ConsumerSettings settings, CancellationToken cancellationToken)
    {
        RecordContext context = new(delivery.Topic, new(delivery.Data.Headers));

        // Copied to another topic, this header would make that topic's groups skip a record.
        _ = context.Headers.Remove(RetriedRecords.OnlyGroupHeader);
        RecordPosition at = new(delivery.Partition, delivery.Offset);
        try
        {
            T value = await serializers.DeserializeAsync<T>(delivery.Data.Value, context, at, cancellationToken).ConfigureAwait(false);
            return new QueueRecord<T>(delivery, context.Headers, value, decision);
        }
        catch (RecordDeserializationException invalid)
        {
            if (TypeRouter.SkipOrReject(invalid, decision, settings))
            {
                return null;
            }

            throw;
        }
    }
}
