using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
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
    /// Registers <see cref="IRecordProducer"/>, <see cref="IQueueConsumer"/>, <see cref="IRecordReader"/> and <see cref="WalrusClient"/> as
    /// singletons. The options are validated when the host starts.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="connectionString">See <see cref="WalrusOptions.ConnectionString"/>. If none is set, the host does not start.</param>
    /// <param name="configure">Changes the options.</param>
    public static WalrusBuilder AddWalrus(
        this IServiceCollection services, string? connectionString, Action<WalrusOptions>? configure = null) =>
        AddConnection(services, options => options.ConnectionString = connectionString ?? options.ConnectionString, configure);

    /// <inheritdoc cref="AddWalrus(IServiceCollection, string, Action{WalrusOptions})"/>
    /// <param name="services">The application's services.</param>
    /// <param name="configuration">A section whose keys are properties of <see cref="WalrusOptions"/>.</param>
    /// <param name="configure">Changes the options after the section is read.</param>
    public static WalrusBuilder AddWalrus(
        this IServiceCollection services, IConfiguration configuration, Action<WalrusOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return AddConnection(services, options => OptionsBinding.Bind(configuration, options), configure);
    }

    /// <summary>
    /// Registers a singleton <see cref="WalrusClient"/> that connects lazily. By default it uses the container's logger factory and
    /// <see cref="TimeProvider"/>.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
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
    [EditorBrowsable(EditorBrowsableState.Never)]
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
        return services.AddSingleton<IHostedService>(provider =>
        {
            WalrusClient client = provider.GetRequiredService<WalrusClient>();
            IServiceScopeFactory scopes = provider.GetRequiredService<IServiceScopeFactory>();
            ILogger log = provider.GetService<ILoggerFactory>()?.CreateLogger(typeof(WalrusClient).FullName!) ?? NullLogger.Instance;
            return new HostedConsumer(provider, options.ToSettings(topic, group), log, async (settings, stopping) =>
            {
                _ = await client.FindOrRegisterAsync(topic, stopping).ConfigureAwait(false);
                await new QueueWorkers(client, settings, log, HandleAsync).RunAsync(stopping).ConfigureAwait(false);
            });

            Task HandleAsync(Delivery delivery, HandlerDecision decision, CancellationToken abort) =>
                HostedConsumer.CallAsync<THandler>(scopes, handler => handler.HandleAsync(delivery.Deferring(decision), abort));
        });
    }

    private static WalrusBuilder AddConnection(IServiceCollection services, Action<WalrusOptions> bind, Action<WalrusOptions>? configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<WalrusOptions>()
            .Configure<IServiceProvider>(static (options, provider) => options.LoggerFactory ??= provider.GetService<ILoggerFactory>())
            .Configure(bind + configure)
            .ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<WalrusOptions>, OptionsValidation>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<QueueOptions>, OptionsValidation>());
        services.TryAddSingleton(static provider => new WalrusConnection(provider.GetRequiredService<IOptions<WalrusOptions>>().Value));
        services.TryAddSingleton(static provider => provider.GetRequiredService<WalrusConnection>().Producer);
        services.TryAddSingleton(static provider => provider.GetRequiredService<WalrusConnection>().Consumer);
        services.TryAddSingleton(static provider => provider.GetRequiredService<WalrusConnection>().Reader);
        services.TryAddSingleton(static provider => provider.GetRequiredService<WalrusConnection>().Admin);
        services.AddHostedService<ProducerShutdown>();
        return new WalrusBuilder(services);
    }
}
