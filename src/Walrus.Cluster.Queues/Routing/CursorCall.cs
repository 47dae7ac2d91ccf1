namespace Walrus.Cluster.Queues;

/// <summary>A cursor request being routed to its coordinator. Never retried after an unknown outcome.</summary>
internal sealed class CursorCall(CoordinatorRoute route, CursorRpcRequest request, CancellationToken cancellation)
    : CoordinatorCall<CursorRpcRequest, CursorRpcResponse>(route, request, cancellation)
{
    protected override string Doubt =>
        Question.Verb == CursorVerb.Position ? "the request changes nothing, so repeat it" : "the cursor may have moved";

    protected override Task<CursorRpcResponse> SubmitLocalAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitAsync(Route.Host.Take(new QueuedCursorRequest(Question, cancellationToken)), timeout, Doubt);

    protected override ValueTask<NodeResponse> SendRemoteAsync(NodeId owner, TimeSpan timeout, CancellationToken cancellationToken) =>
        Route.Calls.AskAsync(
            owner, ClusterChannels.Cursors, CursorService.Kind, CursorRequestCodec.Encode(Question), timeout, cancellationToken);

    public override CursorRpcResponse Decode(NodeId coordinator, ReadOnlySpan<byte> payload) =>
        CursorResponseCodec.TryDecode(payload, out CursorRpcResponse read) ? read : Unreadable(coordinator);
}
