using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Walrus.Client;
using Walrus.EntityFrameworkCore.Outbox;
using Walrus.EntityFrameworkCore.Tables;

namespace Walrus.EntityFrameworkCore;

/// <summary>Adds an outbox to an application.</summary>
public static class WalrusOutboxExtensions
{
    /// <summary>Registers a scoped <see cref="IOutbox"/>, and a relay that publishes its records for as long as the host runs.</summary>
    /// <typeparam name="TContext">A scoped or pooled context whose model has <c>AddWalrusTables</c>.</typeparam>
    public static WalrusBuilder AddOutbox<TContext>(this WalrusBuilder walrus, Action<OutboxOptions>? configure = null)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(walrus);
        IServiceCollection services = walrus.Services;
        Type context = typeof(TContext);
        services.AddOptions<OutboxOptions>(context.FullName)
            .Configure(options => configure?.Invoke(options))
            .Validate(
                static options => options.PollInterval >= TimeSpan.FromMilliseconds(10) && options.PollInterval <= TimeSpan.FromHours(1),
                $"Outbox of {context.Name}: PollInterval must be from 10 ms to 1 hour.")
            .Validate(
                static options => options.LeaseDuration >= TimeSpan.FromSeconds(1) && options.LeaseDuration <= Lease.DurationMax,
                $"Outbox of {context.Name}: LeaseDuration must be from 1 second to 1 minute.")
            .Validate(static options => options.DegradedAfter > TimeSpan.Zero, $"Outbox of {context.Name}: DegradedAfter must be positive.")
            .ValidateOnStart();
        if (services.Any(service => service.ServiceType == typeof(OutboxServices) && context.Equals(service.ServiceKey)))
        {
            return walrus;
        }

        bool isFirst = !services.Any(static service => service.ServiceType == typeof(OutboxServices));
        services.TryAddScoped(static scope => new ScopedOutbox(scope.GetRequiredService<TContext>));
        services.AddScoped<IOutbox>(scope => isFirst ? scope.GetRequiredService<ScopedOutbox>() : throw new InvalidOperationException(
            "Several contexts have an outbox, so IOutbox is ambiguous. Call GetOutbox on the context instead."));
        services.AddKeyedSingleton(context, (provider, _) => new OutboxServices(provider, context));
        services.ConfigureDbContext<TContext>((provider, options) =>
        {
            options.AddInterceptors(Find(provider).Commits, StatementWatcher.Instance);
            ((IDbContextOptionsBuilderInfrastructure)options).AddOrUpdateExtension(new OutboxOptionsExtension());
        });
        services.AddSingleton<IHostedService>(provider => new OutboxRelay(Find(provider)));
        services.AddSingleton<IHostedService>(provider => new OutboxPoller(Find(provider)));
        return walrus;

        OutboxServices Find(IServiceProvider provider) => provider.GetRequiredKeyedService<OutboxServices>(context);
    }

    /// <summary>Returns the outbox of this instance of a context, such as one from an <see cref="IDbContextFactory{TContext}"/>.</summary>
    /// <exception cref="InvalidOperationException">The context has no outbox.</exception>
    public static IOutbox GetOutbox(this DbContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        CoreOptionsExtension? options = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>();
        CommitWatcher commits = options?.Interceptors?.OfType<CommitWatcher>().FirstOrDefault() ?? throw new InvalidOperationException(
            $"{context.GetType().Name} has no outbox. Call AddOutbox, and pass the container's DbContextOptions to its constructor.");
        return new ContextOutbox(context, commits.Outbox);
    }
}
