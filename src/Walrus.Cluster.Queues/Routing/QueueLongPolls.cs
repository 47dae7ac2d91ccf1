using Walrus.Peers;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Limits the number of long polls that this node forwards to coordinators, and ends them at shutdown. It asks the coordinators to end
/// them, because cancelling a TAKE on this node could lose records that the coordinator has just marked as consumed.
/// </summary>
internal sealed class QueueLongPolls(CoordinatorRoute route)
{
    /// <summary>
    /// Maximum concurrent long polls that a node forwards to group coordinators. Further requests do not wait for new records.
    /// </summary>
    public const int GroupWaitsForwardedMax = 1_024;

    /// <summary>
    /// Interval at which a stopping node asks group coordinators to end the long polls that it forwarded. The request is repeated because a
    /// poll may arrive after it.
    /// </summary>
    public static readonly TimeSpan GroupEndWaitsPause = TimeSpan.FromSeconds(1);

    private volatile bool _areOver;
    private int _forwarded;

    /// <summary>True once long polling is disabled for shutdown.</summary>
    public bool AreOver => _areOver;

    /// <summary>
    /// Forwards a request to its coordinator. If too many long polls are already in flight, the request's wait time is set to zero.
    /// </summary>
    public async ValueTask<NodeResponse> ForwardAsync(
        NodeId owner, QueueRpcRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        bool waits = request.Wait > TimeSpan.Zero;
        if (waits && Interlocked.Increment(ref _forwarded) > GroupWaitsForwardedMax)
        {
            request = request with { Wait = TimeSpan.Zero };
        }

        try
        {
            return await route.Calls.AskAsync(
                owner, ClusterChannels.Groups, QueueService.Kind, QueueRequestCodec.Encode(request), timeout, cancellationToken);
        }
        finally
        {
            Interlocked.Add(ref _forwarded, waits ? -1 : 0);
        }
    }

    /// <inheritdoc cref="QueueRouter.EndWaitsAsync"/>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        _areOver = true;
        try
        {
            while (true)
            {
                route.Host.EndWaits(route.View.Own.Node);
                NodeId[] owners = [.. route.View.State.Nodes.Keys.Where(node => node != route.View.Own.Node && route.View.IsLive(node))];
                await Task.WhenAll(owners.Select(owner => AskAsync(owner, cancellationToken)));
                await Task.Delay(GroupEndWaitsPause, route.Time, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The caller cancels once all consumers have disconnected.
        }
    }

    /// <summary>
    /// Tells a coordinator to end this node's long polls. Ignores the outcome, because the request is repeated periodically.
    /// </summary>
    private async Task AskAsync(NodeId owner, CancellationToken cancellationToken)
    {
        using NodeResponse response = await route.Calls.AskAsync(
            owner, ClusterChannels.Groups, QueueService.EndWaits, PeerPayload.Empty, GroupEndWaitsPause, cancellationToken);
    }
}
