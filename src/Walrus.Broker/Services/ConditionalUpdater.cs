using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// Runs compare-and-set changes of one part of the metadata. A change is planned against up-to-date metadata, and planned again if it is
/// rejected with <paramref name="conflict"/> because another change has committed first.
/// </summary>
internal sealed class ConditionalUpdater(
    IClusterView view, MetadataUpdater metadata, Func<CancellationToken, ValueTask<bool>> catchUp, MetadataError conflict)
{
    private static readonly BrokerError TimedOut = BrokerError.OutcomeUnknown("the metadata leader did not respond in time");

    private Task _previous = Task.CompletedTask;

    /// <summary>Proposes the command that <paramref name="plan"/> returns, if any. Returns null on success.</summary>
    public async Task<BrokerError?> UpdateAsync(Func<ClusterMetadata, Result<MetadataCommand?>> plan)
    {
        using CancellationTokenSource timeout = metadata.StartTimeout();
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            // Run updates one at a time. Concurrent updates would conflict and retry, so n of them would take about n² proposals.
            await Interlocked.Exchange(ref _previous, done.Task);
            while (!timeout.IsCancellationRequested && await catchUp(timeout.Token))
            {
                Result<MetadataCommand?> planned = plan(view.State);
                BrokerError? error =
                    planned.Error ?? (planned.Value is { } command ? (await metadata.ProposeAsync(command, timeout.Token)).Error : null);
                if (error?.Rejection != conflict)
                {
                    return error;
                }
            }

            return TimedOut;
        }
        catch (OperationCanceledException)
        {
            return TimedOut;
        }
        finally
        {
            done.SetResult();
        }
    }
}
