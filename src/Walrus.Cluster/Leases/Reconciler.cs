using Microsoft.Extensions.Logging;

namespace Walrus.Cluster;

/// <summary>
/// Brings what this node does in line with the metadata: as it changes, and every <see cref="Limits.LeaseInterval"/>. Calls come one at a time, in the order in
/// which the parts were given.
/// </summary>
/// <param name="view">The metadata.</param>
/// <param name="parts">Each takes a state; states come in order, but not every one comes.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Says why it ended.</param>
public sealed partial class Reconciler(IClusterView view, IReadOnlyList<Action<ClusterMetadata>> parts, TimeProvider time, ILogger<Reconciler> log)
{
    /// <summary>
    /// Reconciles until <paramref name="cancellationToken"/> is cancelled, which is how it ends. A part that throws is a defect and ends it, too: the node must
    /// not go on by old metadata.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(Limits.LeaseInterval, time);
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

                // Each wait is kept until it ends: new ones would pile up while the metadata stays as it is.
                change = change.IsCompleted ? view.ChangedAsync(state, cancellationToken) : change;
                interval = interval.IsCompleted ? timer.WaitForNextTickAsync(cancellationToken).AsTask() : interval;
                await await Task.WhenAny(change, interval);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The node stops.
        }
        catch (Exception defect)
        {
            LogFailed(defect);
            throw;
        }
    }

    [LoggerMessage(2510, LogLevel.Critical, "This node has stopped applying the metadata")]
    private partial void LogFailed(Exception defect);
}
