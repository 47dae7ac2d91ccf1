using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Passes the latest metadata to each of <paramref name="parts"/> in order, on every change and every <see cref="LeaseInterval"/>.
/// Intermediate versions may be skipped.
/// </summary>
public sealed partial class Reconciler(
    IClusterView view, IReadOnlyList<Action<ClusterMetadata>> parts, TimeProvider time, ILogger<Reconciler> log)
{
    /// <summary>How often a node rechecks which segments it leads while the cluster metadata is unchanged.</summary>
    public static readonly TimeSpan LeaseInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Runs until cancelled. An exception is fatal, because the node must not keep running on stale metadata.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(LeaseInterval, time);
        Task interval = Task.CompletedTask;
        Task change = Task.CompletedTask;
        try
        {
            while (true)
            {
                ClusterMetadata state = view.State;
                foreach (Action<ClusterMetadata> part in parts)
                {
                    part(state);
                }

                // Reuse a wait that has not completed. Starting new ones on every iteration would accumulate pending tasks.
                change = change.IsCompleted ? view.ChangedAsync(state, cancellationToken) : change;
                interval = interval.IsCompleted ? timer.WaitForNextTickAsync(cancellationToken).AsTask() : interval;
                await await Task.WhenAny(change, interval);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The node is shutting down.
        }
        catch (Exception defect)
        {
            LogFailed(defect);
            throw;
        }
    }

    [LoggerMessage(2510, LogLevel.Critical, "This node has stopped applying the metadata log to its local replicas")]
    private partial void LogFailed(Exception defect);
}
