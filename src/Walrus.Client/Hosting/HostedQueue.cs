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

        _handlers.Add(new(typeof(TValue), Bind, HostedConsumer.CheckHandlerAsync<THandler>));

        static TypedHandler Bind(QueueConsumer queues, ConsumerSettings settings, IServiceScopeFactory scopes) => queues.HandlerOf<TValue>(
            settings, (record, token) => HostedConsumer.CallAsync<THandler>(scopes, handler => handler.HandleAsync(record, token)));
    }

    public HostedConsumer CreateConsumer(IServiceProvider services)
    {
        WalrusConnection connection = services.GetRequiredService<WalrusConnection>();
        IServiceScopeFactory scopes = services.GetRequiredService<IServiceScopeFactory>();
        QueueOptions options = services.GetRequiredService<IOptionsMonitor<QueueOptions>>().Get(Name).Snapshot();
        ConsumerSettings settings = QueueConsumer.SettingsOf(topic, group, options);
        DeliveryHandler router = TypeRouter.Combine(_handlers.ConvertAll(one => one.Bind(connection.Queues, settings, scopes)), settings);
        return new HostedConsumer(services, settings, connection.Log, async (hosted, stopping) =>
        {
            foreach (Registration handler in _handlers)
            {
                await handler.CheckAsync(scopes).ConfigureAwait(false);
            }

            await connection.Queues.RunAsync(hosted, options, router, stopping).ConfigureAwait(false);
        });
    }

    private sealed record Registration(
        Type Type,
        Func<QueueConsumer, ConsumerSettings, IServiceScopeFactory, TypedHandler> Bind,
        Func<IServiceScopeFactory, Task> CheckAsync);
}
