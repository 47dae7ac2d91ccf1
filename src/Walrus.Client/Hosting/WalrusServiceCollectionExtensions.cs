using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Walrus.Client.Hosting;

namespace Walrus.Client;

/// <summary>Adds the client to an application's services.</summary>
public static class WalrusServiceCollectionExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="WalrusClient"/> that connects lazily. By default it uses the container's logger factory and
    /// <see cref="TimeProvider"/>.
    /// </summary>
    public static IServiceCollection AddWalrusClient(this IServiceCollection services, Action<WalrusClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        services.AddOptions<WalrusClientOptions>()
            .Configure<IServiceProvider>((options, provider) =>
            {
                options.LoggerFactory = provider.GetService<ILoggerFactory>();
                options.TimeProvider = provider.GetService<TimeProvider>() ?? options.TimeProvider;
            })
            .Configure(configure);
        services.TryAddSingleton(provider => new WalrusClient(provider.GetRequiredService<IOptions<WalrusClientOptions>>().Value));
        return services;
    }

    /// <summary>
    /// Registers a hosted consumer with at-least-once delivery. Each entry is handled in its own scope. A failed entry is retried and
    /// eventually dead-lettered (<see cref="DeadLetter"/>).
    /// </summary>
    /// <typeparam name="THandler">The handler. Registered as scoped unless already registered.</typeparam>
    /// <param name="services">The services, which must include <see cref="AddWalrusClient"/>.</param>
    /// <param name="topic">The topic. Created if it does not exist.</param>
    /// <param name="group">The consumer group, shared by all application instances.</param>
    /// <param name="configure">Overrides the default options.</param>
    public static IServiceCollection AddWalrusConsumer<[DynamicallyAccessedMembers(
        DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, string topic, string group, Action<WalrusConsumerOptions>? configure = null)
        where THandler : class, IWalrusHandler
    {
        ArgumentNullException.ThrowIfNull(services);
        _ = new TopicName(topic);
        _ = new CursorName(group);
        WalrusConsumerOptions options = new();
        configure?.Invoke(options);
        options.Check();
        services.TryAddScoped<THandler>();

        // AddHostedService registers each type only once, but a handler may serve several topics.
        return services.AddSingleton<IHostedService>(provider => new HostedConsumer<THandler>(
            provider.GetRequiredService<WalrusClient>(),
            provider.GetRequiredService<IServiceScopeFactory>(),
            topic,
            group,
            options,
            provider.GetRequiredService<IOptions<WalrusClientOptions>>().Value.TimeProvider,
            provider.GetService<ILoggerFactory>()?.CreateLogger(typeof(WalrusClient).FullName!) ?? NullLogger.Instance));
    }
}
