using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Storage;

/// <summary>Adds an embedded log to an application's services.</summary>
public static class WalrusLogServiceCollectionExtensions
{
    /// <summary>
    /// Registers a singleton <see cref="LogEngine"/> that opens on first use. Uses the application's logger factory unless
    /// <paramref name="options"/> specifies one.
    /// </summary>
    public static IServiceCollection AddWalrusLog(this IServiceCollection services, LogOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(options);
        services.TryAddSingleton(provider => LogEngine.Open(
            options.Logging is NullLoggerFactory && provider.GetService<ILoggerFactory>() is { } loggers
                ? options with { Logging = loggers }
                : options));
        return services;
    }
}
