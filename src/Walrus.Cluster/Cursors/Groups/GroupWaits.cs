using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Bounds the waits of this node's consumers at other nodes, and ends all their waits before it stops. Only a group's owner can end one: a call that its caller
/// gives up may have been given entries a moment before, for good.
/// </summary>
internal sealed class GroupWaits(OwnerRoute route)
{
    private volatile bool _areOver;
    private int _forwarded;

    /// <summary>True when calls may no longer wait.</summary>
    public bool AreOver => _areOver;

    /// <summary>Sends a question to another node; without its wait when too many wait elsewhere already.</summary>
    public async ValueTask<NodeAnswer> ForwardAsync(NodeId owner, GroupQuestion question, TimeSpan timeout, CancellationToken cancellationToken)
    {
        bool waits = question.Wait > TimeSpan.Zero;
        if (waits && Interlocked.Increment(ref _forwarded) > Limits.GroupWaitsForwardedMax)
        {
            question = question with { Wait = TimeSpan.Zero };
        }

        try
        {
            return await route.Calls.AskAsync(owner, ClusterChannels.Groups, GroupService.Kind, GroupQuestionCodec.Encode(question), timeout, cancellationToken);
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

    /// <summary>Ignores the outcome: an owner that missed the request is asked again.</summary>
    private async Task AskAsync(NodeId owner, CancellationToken cancellationToken)
    {
        using NodeAnswer answer = await route.Calls.AskAsync(owner, ClusterChannels.Groups, GroupService.EndWaits, PeerPayload.Empty, Limits.GroupEndWaitsPause, cancellationToken);
    }
}
