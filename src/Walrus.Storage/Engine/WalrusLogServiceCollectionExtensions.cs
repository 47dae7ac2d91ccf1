using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Walrus.Storage;

/// <summary>Adds an embedded log to an application's services.</summary>
public static class WalrusLogServiceCollectionExtensions
{
    /// <summary>
    /// Adds one <see cref="LogEngine"/> for the whole application, opened when it is needed first and closed with the container. It logs to the application's
    /// loggers, unless <paramref name="options"/> name others.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="options">Where the log is, and what is to differ from the defaults.</param>
    public static IServiceCollection AddWalrusLog(this IServiceCollection services, LogOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(options);
        services.TryAddSingleton(provider => LogEngine.Open(
            options.Logging is NullLoggerFactory && provider.GetService<ILoggerFactory>() is { } loggers ? options with { Logging = loggers } : options));
        return services;
    }
}
