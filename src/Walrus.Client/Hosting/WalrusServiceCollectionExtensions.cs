using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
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
