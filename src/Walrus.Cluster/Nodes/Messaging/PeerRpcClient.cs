using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Sends requests over a <see cref="PeerNetwork"/>. All nodes are unreachable until <see cref="Join"/>.</summary>
internal sealed class PeerRpcClient : INodeRpcClient
{
    private PeerNetwork? _network;

    /// <summary>Attaches the network. Call once.</summary>
    public void Join(PeerNetwork network) => Volatile.Write(ref _network, network);

    /// <inheritdoc/>
    public async ValueTask<NodeResponse> AskAsync(
        NodeId node, PeerChannel channel, MessageKind kind, PeerPayload request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _network)?.Find(node) is not { } link)
        {
            return new NodeResponse(NodeResponseStatus.Unlinked, default, "no connection to the target node is configured");
        }

        PeerResponse response = await link.RequestAsync(channel, kind, request, timeout, cancellationToken);
        NodeResponseStatus status = response switch
        {
            { IsAnswered: true } => NodeResponseStatus.Answered,
            { IsOutcomeUnknown: true } => NodeResponseStatus.Lost,
            { Outcome: PeerOutcome.LinkDown } => NodeResponseStatus.Unlinked,
            { Outcome: PeerOutcome.Refused } when response.Code == PeerErrorCode.ResponseTooLarge => NodeResponseStatus.Lost,
            _ => NodeResponseStatus.NotTaken,
        };
        return new NodeResponse(status, response.Payload, response.Text, response);
    }

    /// <inheritdoc/>
    public Task ConnectedAsync(NodeId node, PeerLane lane, CancellationToken cancellationToken) =>
        Volatile.Read(ref _network)?.Find(node) is { } link
            ? link.WaitConnectedAsync(lane, cancellationToken)
            : new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously).Task.WaitAsync(cancellationToken);
}
