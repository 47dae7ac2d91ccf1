using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Sends requests over a <see cref="PeerNetwork"/>. All nodes are unreachable until <see cref="Join"/>.</summary>
internal sealed class PeerCalls : INodeCalls
{
    private PeerNetwork? _network;

    /// <summary>Attaches the network. Call once.</summary>
    public void Join(PeerNetwork network) => Volatile.Write(ref _network, network);

    /// <inheritdoc/>
    public async ValueTask<NodeAnswer> AskAsync(
        NodeId node, PeerChannel channel, MessageKind kind, PeerPayload request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _network)?.Find(node) is not { } link)
        {
            return new NodeAnswer(NodeAnswerFate.Unlinked, default, "no link to the node is known");
        }

        PeerAnswer response = await link.RequestAsync(channel, kind, request, timeout, cancellationToken);
        NodeAnswerFate fate = response switch
        {
            { IsAnswered: true } => NodeAnswerFate.Answered,
            { IsOutcomeUnknown: true } => NodeAnswerFate.Lost,
            { Outcome: PeerOutcome.LinkDown } => NodeAnswerFate.Unlinked,
            { Outcome: PeerOutcome.Refused } when response.Code == RefusalCode.AnswerTooLong => NodeAnswerFate.Lost,
            _ => NodeAnswerFate.NotTaken,
        };
        return new NodeAnswer(fate, response.Payload, response.Text, response);
    }

    /// <inheritdoc/>
    public Task ConnectedAsync(NodeId node, PeerLane lane, CancellationToken cancellationToken) =>
        Volatile.Read(ref _network)?.Find(node) is { } link
            ? link.WaitConnectedAsync(lane, cancellationToken)
            : new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously).Task.WaitAsync(cancellationToken);
}
