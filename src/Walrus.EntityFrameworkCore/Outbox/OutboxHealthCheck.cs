using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Walrus.EntityFrameworkCore.Outbox;

namespace Walrus.EntityFrameworkCore;

/// <summary>
/// Reports the backlog of a context's outbox. It is degraded while a record has failed or is older than
/// <see cref="OutboxOptions.DegradedAfter"/>, because the application can still save. It fails if the table cannot be read.
/// </summary>
/// <typeparam name="TContext">The context of <c>AddOutbox</c>.</typeparam>
public sealed class OutboxHealthCheck<TContext>(IServiceProvider services) : IHealthCheck
    where TContext : DbContext
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        OutboxServices outbox = services.GetKeyedService<OutboxServices>(typeof(TContext))
            ?? throw new InvalidOperationException($"{typeof(TContext).Name} has no outbox. Call AddOutbox.");
        try
        {
            return Judge(await outbox.Table.MeasureAsync(cancellationToken), outbox);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, $"The outbox cannot be read: {failure.Reason()}", failure);
        }
    }

    private static HealthCheckResult Judge(Backlog backlog, OutboxServices outbox)
    {
        TimeSpan age = backlog.AgeAt(outbox.Now);
        Dictionary<string, object> data = new(StringComparer.Ordinal)
        {
            ["pending"] = backlog.Pending,
            ["failed"] = backlog.Failed.Sum(static part => part.Count),
            ["ageSeconds"] = age.TotalSeconds,
        };
        string summary = $"Pending records: {backlog.Pending}. The oldest has waited {age.TotalSeconds:F0} s.";
        if (backlog.Failed.FirstOrDefault() is { } failed)
        {
            return HealthCheckResult.Degraded($"{summary} A record for {failed.Topic} blocks its key: {failed.Error}", data: data);
        }

        if (backlog.Pending > 0 && outbox.RelayError is { } error)
        {
            return HealthCheckResult.Degraded($"{summary} The relay fails: {error}", data: data);
        }

        return age < outbox.Options.DegradedAfter
            ? HealthCheckResult.Healthy(summary, data)
            : HealthCheckResult.Degraded($"{summary} Check that the broker is reachable, and the log of the relay.", data: data);
    }
}
