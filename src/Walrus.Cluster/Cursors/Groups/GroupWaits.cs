using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Ends the waits of this node's consumers before it stops. Only a group's owner can: a call that its caller gives up may have been given entries a moment before, for good.
/// </summary>
internal sealed class GroupWaits(IClusterView view, CursorHost host, INodeCalls calls, TimeProvider time)
{
    private volatile bool _areOver;

    /// <summary>True when calls may no longer wait.</summary>
    public bool AreOver => _areOver;

    /// <inheritdoc cref="ConsumerGroups.EndWaitsAsync"/>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        _areOver = true;
        try
        {
            while (true)
            {
                host.EndWaits(view.Own.Node);
                NodeId[] owners = [.. view.State.Nodes.Keys.Where(node => node != view.Own.Node && view.IsLive(node))];
                await Task.WhenAll(owners.Select(owner => AskAsync(owner, cancellationToken)));
                await Task.Delay(Limits.GroupEndWaitsPause, time, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // No consumer is left.
        }
    }

    /// <summary>Ignores the outcome: an owner that missed the request is asked again.</summary>
    private async Task AskAsync(NodeId owner, CancellationToken cancellationToken)
    {
        using NodeAnswer answer = await calls.AskAsync(owner, ClusterChannels.Groups, GroupService.EndWaits, PeerPayload.Empty, Limits.GroupEndWaitsPause, cancellationToken);
    }
}
