using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>A node resends an append whose response was lost, as if the request had never been sent.</summary>
internal sealed class SendsLostAppendsAgain : Mistake
{
    public override INodeRpcClient Calls(INodeRpcClient right) => new CallsInFront(right);
}

/// <summary>A node resends a shared cursor's request whose response was lost.</summary>
internal sealed class SendsLostCursorCallsAgain : Mistake
{
    public override INodeRpcClient CursorCalls(INodeRpcClient right) => new CallsInFront(right);
}

/// <summary>Reports a request whose response was lost as not accepted.</summary>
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
