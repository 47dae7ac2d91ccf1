using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Walrus.Client.Hosting;

/// <summary>The handlers that an application has added for one topic and group. They share one consumer.</summary>
internal sealed class HostedQueue(string topic, string group)
{
    private readonly List<Registration> _handlers = [];

    /// <summary>The name of the queue's options.</summary>
    public string Name { get; } = $"{topic}/{group}";

    /// <summary>Throws if the queue already has a handler for the type.</summary>
    public void Add<TValue, THandler>()
        where THandler : class, IRecordHandler<TValue>
    {
        if (_handlers.Exists(static handler => handler.Type == typeof(TValue)))
        {
            throw new InvalidOperationException(
                $"Topic {topic} already has a handler for {typeof(TValue).Name} in group {group}, and each would get only some records. "
                    + "Remove one, or give it another group.");
        }

        _handlers.Add(new(typeof(TValue), Bind<TValue, THandler>, QueueBackgroundService.CheckHandlerAsync<THandler>));
    }

    public QueueBackgroundService CreateConsumer(IServiceProvider services)
    {
        WalrusConnection connection = services.GetRequiredService<WalrusConnection>();
        IServiceScopeFactory scopes = services.GetRequiredService<IServiceScopeFactory>();
        QueueOptions options = services.GetRequiredService<IOptionsMonitor<QueueOptions>>().Get(Name).Snapshot();
        ConsumerSettings settings = QueueConsumer.SettingsOf(topic, group, options);
        IQueueInbox? inbox = options.CreateInbox?.Invoke(services);
        List<TypedHandler> typed = _handlers.ConvertAll(one => one.Bind(connection.Queues, settings, scopes, inbox));
        DeliveryHandler router = TypeRouter.Combine(typed, settings);
        return new QueueBackgroundService(services, settings, connection.Log, async (hosted, stopping) =>
        {
            foreach (Registration handler in _handlers)
            {
                await handler.CheckAsync(scopes).ConfigureAwait(false);
            }

            Task running = inbox is null
                ? connection.Queues.RunAsync(hosted, options, router, stopping)
                : inbox.RunAsync(ConsumeForInboxAsync, stopping);
            await running.ConfigureAwait(false);

            Task ConsumeForInboxAsync(int concurrencyMax)
            {
                ConsumerSettings limited = hosted with { Concurrency = Math.Min(hosted.Concurrency, concurrencyMax) };
                return connection.Queues.RunAsync(limited, options, AcceptOnlyOnReturn(router), stopping);
            }
        });
    }

    private static TypedHandler Bind<TValue, THandler>(
        QueueConsumer queues, ConsumerSettings settings, IServiceScopeFactory scopes, IQueueInbox? inbox)
        where THandler : class, IRecordHandler<TValue>
    {
        return queues.HandlerOf<TValue>(settings, (delivery, record, token) => inbox is null
            ? QueueBackgroundService.CallAsync<THandler>(scopes, handler => handler.HandleAsync(record, token))
            : inbox.HandleOnceAsync(delivery, scope => SucceedsAsync(scope, record, token), token));

        static async Task<bool> SucceedsAsync(IServiceProvider scope, QueueRecord<TValue> record, CancellationToken cancellationToken)
        {
            await scope.GetRequiredService<THandler>().HandleAsync(record, cancellationToken).ConfigureAwait(false);
            return record.Outcome is RecordOutcome.None or RecordOutcome.Accepted;
        }
    }

    /// <summary>Ignores a handler's own <c>Accept</c>, which would lose the record if the commit failed afterwards.</summary>
    private static DeliveryHandler AcceptOnlyOnReturn(DeliveryHandler handler) => async (delivery, decision, cancellationToken) =>
    {
        HandlerDecision tentative = new();
        try
        {
            await handler(delivery, tentative, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (tentative.Made is { Outcome: not DeliveryOutcome.Accept } result)
            {
                decision.TryMake(result);
            }
        }
    };

    private sealed record Registration(
        Type Type,
        Func<QueueConsumer, ConsumerSettings, IServiceScopeFactory, IQueueInbox?, TypedHandler> Bind,
        Func<IServiceScopeFactory, Task> CheckAsync);
}
