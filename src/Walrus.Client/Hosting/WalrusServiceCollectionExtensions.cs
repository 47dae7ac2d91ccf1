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
    /// Adds one <see cref="WalrusClient"/> for the whole application, connected lazily and closed with the container. It logs to the
    /// application's loggers and runs by its <see cref="TimeProvider"/> where one is registered, unless <paramref name="configure"/> says otherwise.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Sets the address and what else is to differ from the defaults.</param>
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
    /// Consumes a topic for a group while the application runs, at least once. Each entry goes to a <typeparamref name="THandler"/> in a scope of its own and
    /// is acknowledged when that returns. What fails comes again after a pause, and after five tries goes to the topic <c>TOPIC.GROUP.dead</c> with headers
    /// that say what failed (<see cref="DeadLetter"/>). Outages of the cluster are waited out.
    /// </summary>
    /// <typeparam name="THandler">Deals with the entries; registered as a scoped service unless it is one already.</typeparam>
    /// <param name="services">The application's services, with those of <see cref="AddWalrusClient"/>.</param>
    /// <param name="topic">The topic; made when it is not there.</param>
    /// <param name="group">The group, whose consumers share the entries, in all instances of the application.</param>
    /// <param name="configure">Sets what is to differ from the defaults.</param>
    public static IServiceCollection AddWalrusConsumer<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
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

        // Not AddHostedService, which takes each type once: a handler may serve several topics.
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
