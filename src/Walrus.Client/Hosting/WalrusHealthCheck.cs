using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Walrus.Client;

/// <summary>
/// Reports healthy if a broker is reachable and its cluster has a leader. Requires
/// <see cref="WalrusServiceCollectionExtensions.AddWalrusClient"/>.
/// </summary>
public sealed class WalrusHealthCheck(WalrusClient client) : IHealthCheck
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        try
        {
            // Connect explicitly, which tries each server only once. A request would keep retrying for longer than a health probe waits.
            await client.ConnectAsync(cancellationToken).ConfigureAwait(false);
            ClusterMetrics metrics = await client.MetricsAsync(cancellationToken).ConfigureAwait(false);
            return metrics.CurrentLeader is null
                ? new HealthCheckResult(
                    context.Registration.FailureStatus,
                    $"Node {metrics.Id} cannot reach a cluster leader. Check that a majority of the nodes is running.")
                : HealthCheckResult.Healthy($"Node {metrics.Id} is reachable.");
        }
        catch (WalrusException failure)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, failure.Message, failure);
        }
    }
}
