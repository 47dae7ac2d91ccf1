using Microsoft.Extensions.Diagnostics.HealthChecks;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Reports healthy if a broker is reachable, its cluster has a leader, and every hosted queue can read its topic and group. Reports
/// degraded while a handler seems to hang. Needs no grant. Requires <c>AddWalrus</c>.
/// </summary>
public sealed class WalrusHealthCheck(WalrusClient client) : IHealthCheck
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        try
        {
            // Connect explicitly, which tries each server only once. A request would keep retrying for longer than a health probe waits.
            await client.ConnectAsync(cancellationToken).ConfigureAwait(false);
            (string node, bool hasLeader) = await FindLeaderAsync(cancellationToken).ConfigureAwait(false);
            string? problem = $"{node} cannot reach a cluster leader. Check that a majority of the nodes is running.";
            if (hasLeader)
            {
                problem = await FindConsumerProblemAsync(cancellationToken).ConfigureAwait(false);
            }

            if (problem is not null)
            {
                return new HealthCheckResult(context.Registration.FailureStatus, problem);
            }

            string? hung = client.Health.Consumers.Keys.Select(static one => one.HandlerProblem).OfType<string>().FirstOrDefault();
            return hung is null ? HealthCheckResult.Healthy($"{node} is reachable.") : HealthCheckResult.Degraded(hung);
        }
        catch (WalrusException failure)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, failure.Message, failure);
        }
    }

    private async Task<(string Node, bool HasLeader)> FindLeaderAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!client.Health.IsMetricsDenied)
            {
                ClusterMetrics metrics = await client.MetricsAsync(cancellationToken).ConfigureAwait(false);
                return ($"Node {metrics.Id}", metrics.CurrentLeader is not null);
            }
        }
        catch (ServerErrorException denied) when (denied.Code == ServerErrorCode.AccessDenied)
        {
            client.Health.IsMetricsDenied = true;
        }

        // TOPICS needs only a login, and a broker responds to it after it has reached the leader.
        using CancellationTokenSource timeout = new(ResponseTimeout, client.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            _ = await client.TopicsAsync(either.Token).ConfigureAwait(false);
            return ("The broker", true);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ("The broker", false);
        }
    }

    private async Task<string?> FindConsumerProblemAsync(CancellationToken cancellationToken)
    {
        ICollection<ConsumerHealth> consumers = client.Health.Consumers.Keys;
        await Task.WhenAll(consumers.Select(static consumer => consumer.Polled)).WaitAsync(ResponseTimeout, client.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return consumers.Select(static consumer => consumer.Problem).FirstOrDefault(static problem => problem is not null);
    }
}
