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
        options = (options ?? new()).Snapshot();
        return options.Concurrency == 1
            ? EnumerateAsync<T>(SettingsOf<T>(topic, group, options), options, cancellationToken)
            : throw new ArgumentException("A loop handles one record at a time. For Concurrency, use ProcessAsync.", nameof(options));
    }

    public Task ProcessAsync<T>(
        string topic,
        string group,
        Func<QueueRecord<T>, CancellationToken, Task> handler,
        QueueOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(handler);
        options = (options ?? new()).Snapshot();
        return RunAsync(SettingsOf<T>(topic, group, options), options, handler, cancellationToken);
    }

    public static CursorName ParseGroup(string group) => CursorName.TryParse(group, out CursorName name)
        ? name
        : throw new ArgumentException($"'{group}' is not a valid group name. Use letters, digits, '.', '_' and '-'.", nameof(group));

    /// <summary>Validates the names, and checks that the type has a serializer.</summary>
    public ConsumerSettings SettingsOf<T>(string topic, string group, QueueOptions options)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(group);
        _ = serializers.For<T>();
        return new(new TopicName(topic).Value, ParseGroup(group).Value, options.Concurrency, options.LockDuration)
        {
            MaxPrefetch = options.MaxPrefetch,
            ShutdownTimeout = options.ShutdownTimeout,
            DropsFailedRecords = options.DropFailedRecords,
        };
    }

    public async Task RunAsync<T>(
        ConsumerSettings settings, QueueOptions options, Func<QueueRecord<T>, CancellationToken, Task> handler, CancellationToken stopping)
    {
        try
        {
            await _declaration.ApplyAsync(settings.Topic, settings.Group, options, stopping).ConfigureAwait(false);
            await new QueueWorkers(client, settings, log, HandleAsync).RunAsync(stopping).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // A shutdown is the normal end.
        }

        async Task HandleAsync(Delivery delivery, HandlerDecision decision, CancellationToken abort) =>
            await handler(await DeserializeAsync<T>(delivery, decision, abort).ConfigureAwait(false), abort).ConfigureAwait(false);
    }

    private async IAsyncEnumerable<QueueRecord<T>> EnumerateAsync<T>(
        ConsumerSettings settings, QueueOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await _declaration.ApplyAsync(settings.Topic, settings.Group, options, cancellationToken).ConfigureAwait(false);
        QueueSession session = new(client, settings, log, cancellationToken);
        await using ConfiguredAsyncDisposable closing = session.ConfigureAwait(false);
        while (true)
        {
            Delivery delivery = await session.NextAsync().ConfigureAwait(false);
            long began = client.Time.GetTimestamp();
            HandlerDecision decision = new();
            try
            {
                QueueRecord<T> record;
                try
                {
                    record = await DeserializeAsync<T>(delivery, decision, cancellationToken).ConfigureAwait(false);
                }
                catch (Exception failure) when (failure is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
                {
                    QueueWorkers.Fail(delivery, decision, failure, log);
                    continue;
                }

                yield return record;

                // Accepting it here would lose records in a caller that buffers them, such as Parallel.ForEachAsync.
                if (decision.Made is null)
                {
                    throw new InvalidOperationException(
                        $"The record at partition {record.Partition}, offset {record.Offset} of topic {record.Topic} has no outcome. "
                            + "Call Accept, Release or Reject before the loop continues, or use ProcessAsync.");
                }
            }
            finally
            {
                decision.TryMake(cancellationToken.IsCancellationRequested ? DeliveryOutcome.Cancel : DeliveryOutcome.Release);
                await session.FinishAsync(delivery, decision.Made!, client.Time.GetElapsedTime(began)).ConfigureAwait(false);
            }
        }
    }

    private async ValueTask<QueueRecord<T>> DeserializeAsync<T>(
        Delivery delivery, HandlerDecision decision, CancellationToken cancellationToken)
    {
        RecordContext context = new(delivery.Topic, new(delivery.Data.Headers));
        _ = context.Headers.Remove(DeadLetter.OnlyGroupHeader); // Copied to another topic, it would make that topic's groups skip a record.
        RecordPosition at = new(delivery.Partition, delivery.Offset);
        try
        {
            T value = await serializers.DeserializeAsync<T>(delivery.Data.Value, context, at, cancellationToken).ConfigureAwait(false);
            return new QueueRecord<T>(delivery, context.Headers, value, decision);
        }
        catch (RecordDeserializationException invalid)
        {
            decision.TryMake(DeliveryOutcome.Reject, invalid.Message);
            throw;
        }
    }
}
