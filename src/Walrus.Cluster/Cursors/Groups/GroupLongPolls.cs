using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Limits the long polls that this node forwards, and ends them at shutdown. The coordinator must end them, because cancelling a TAKE
/// locally could lose records that it has just consumed.
/// </summary>
internal sealed class GroupLongPolls(CoordinatorRoute route)
{
    private volatile bool _areOver;
    private int _forwarded;

    /// <summary>True once long polling is disabled for shutdown.</summary>
    public bool AreOver => _areOver;

    /// <summary>Forwards a request. Drops its long-poll time if too many long polls are already forwarded.</summary>
    public async ValueTask<NodeResponse> ForwardAsync(
        NodeId owner, GroupRpcRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        bool waits = request.Wait > TimeSpan.Zero;
        if (waits && Interlocked.Increment(ref _forwarded) > Limits.GroupWaitsForwardedMax)
        {
            request = request with { Wait = TimeSpan.Zero };
        }

        try
        {
            return await route.Calls.AskAsync(
                owner, ClusterChannels.Groups, GroupService.Kind, GroupRequestCodec.Encode(request), timeout, cancellationToken);
        }
        finally
        {
            Interlocked.Add(ref _forwarded, waits ? -1 : 0);
        }
    }

    /// <inheritdoc cref="ConsumerGroups.EndWaitsAsync"/>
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
                await Task.Delay(Limits.GroupEndWaitsPause, route.Time, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // No consumer is left.
        }
    }

    /// <summary>
    /// Tells a coordinator to end this node's long polls. Ignores the outcome, because the request is repeated periodically.
    /// </summary>
    private async Task AskAsync(NodeId owner, CancellationToken cancellationToken)
    {
        using NodeResponse response = await route.Calls.AskAsync(
            owner, ClusterChannels.Groups, GroupService.EndWaits, PeerPayload.Empty, Limits.GroupEndWaitsPause, cancellationToken);
    }
}
