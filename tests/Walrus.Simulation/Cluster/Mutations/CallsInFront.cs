using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>A node sends an append again when its answer was lost, as if it had never been sent.</summary>
internal sealed class SendsLostAppendsAgain : Mistake
{
    public override INodeRpcClient Calls(INodeRpcClient right) => new CallsInFront(right);
}

/// <summary>And the same of calls to shared cursors.</summary>
internal sealed class SendsLostCursorCallsAgain : Mistake
{
    public override INodeRpcClient CursorCalls(INodeRpcClient right) => new CallsInFront(right);
}

/// <summary>Says of what was sent, and never answered, that it was not taken.</summary>
internal sealed class CallsInFront(INodeRpcClient right) : INodeRpcClient
{
    public async ValueTask<NodeResponse> AskAsync(
        NodeId node, PeerChannel channel, MessageKind kind, PeerPayload question, TimeSpan timeout, CancellationToken cancellationToken)
    {
        NodeResponse answer = await right.AskAsync(node, channel, kind, question, timeout, cancellationToken);
        return answer.Status == NodeResponseStatus.Lost ? answer with { Status = NodeResponseStatus.NotTaken } : answer;
    }

    public Task ConnectedAsync(NodeId node, PeerLane lane, CancellationToken cancellationToken) =>
        right.ConnectedAsync(node, lane, cancellationToken);
}
