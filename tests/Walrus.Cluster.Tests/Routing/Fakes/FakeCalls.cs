using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster.Tests.Routing.Fakes;

/// <summary>What a link does to one question.</summary>
internal enum LinkFault
{
    None = 0,
    Down = 1,
    Busy = 2,
    LostBefore = 3,
    LostAfter = 4,
    TurnedAway = 5,
}

/// <summary>Questions of one node to the services of the others.</summary>
internal sealed class FakeCalls(FakeCluster cluster, NodeIncarnation own) : INodeRpcClient
{
    private TaskCompletionSource _connected = new();

    /// <summary>What happens to a question.</summary>
    public Func<NodeId, LinkFault> Fault { get; set; } = _ => LinkFault.None;

    /// <summary>How long an answer takes to come back. Questions arrive at once, in their order.</summary>
    public Func<TimeSpan> AnswerTakes { get; set; } = () => TimeSpan.Zero;

    /// <summary>Answers leave when this has completed.</summary>
    public Task Answering { get; set; } = Task.CompletedTask;

    public int Questions { get; private set; }

    public void Reconnect()
    {
        TaskCompletionSource connected = _connected;
        _connected = new TaskCompletionSource();
        connected.SetResult();
    }

    public async ValueTask<NodeResponse> AskAsync(
        NodeId node, PeerChannel channel, MessageKind kind, PeerPayload question, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Questions++;
        LinkFault fault = Fault(node);
        switch (fault)
        {
            case LinkFault.Down:
                return new NodeResponse(NodeResponseStatus.Unlinked, default, "there is no connection to the node");
            case LinkFault.Busy:
                return new NodeResponse(NodeResponseStatus.NotTaken, default, "too much is on its way to the node");
            case LinkFault.LostBefore:
                return new NodeResponse(NodeResponseStatus.Lost, default, "the connection was lost before an answer came");
        }

        byte[] bytes = [.. question.Head.Span, .. question.Body.Span];
        PeerMessage message =
            new(new PeerIdentity(Scene.Home, own.Node, own.Incarnation, new PeerAddress("127.0.0.1", 6000)), channel.Number, kind, bytes);
        PeerReply reply;
        if (fault == LinkFault.TurnedAway)
        {
            cluster[node].ServiceOf(channel).NotTaken(message);
            reply = PeerReply.Reject(new PeerErrorCode(PeerErrorCode.ServicesFrom), "too many requests are open");
        }
        else
        {
            reply = await cluster[node].ServiceOf(channel).HandleAsync(message, cancellationToken);
        }

        await Answering.WaitAsync(cancellationToken);
        TimeSpan way = AnswerTakes();
        if (way > TimeSpan.Zero)
        {
            await Task.Delay(way, cluster.Time, cancellationToken);
        }

        if (fault == LinkFault.LostAfter)
        {
            return new NodeResponse(NodeResponseStatus.Lost, default, "the connection was lost before an answer came");
        }

        return reply.Rejection is null
            ? new NodeResponse(NodeResponseStatus.Answered, (byte[])[.. reply.Payload.Head.Span, .. reply.Payload.Body.Span], "")
            : new NodeResponse(NodeResponseStatus.NotTaken, default, reply.Text);
    }

    public Task ConnectedAsync(NodeId node, PeerLane lane, CancellationToken cancellationToken) =>
        _connected.Task.WaitAsync(cancellationToken);
}
