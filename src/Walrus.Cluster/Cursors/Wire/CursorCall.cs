namespace Walrus.Cluster;

/// <summary>A cursor request being routed to its coordinator. Never retried after an unknown outcome.</summary>
internal sealed class CursorCall(OwnerRoute route, CursorQuestion request, CancellationToken cancellation) : OwnerCall<CursorQuestion, CursorAnswer>(route, request, cancellation)
{
    protected override string Doubt => "the cursor may have moved";

    protected override Task<CursorAnswer> SubmitLocalAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitAsync(Route.Host.Take(new CursorTurn(Question, cancellationToken)), timeout, Doubt);

    protected override ValueTask<NodeAnswer> SendRemoteAsync(NodeId owner, TimeSpan timeout, CancellationToken cancellationToken) =>
        Route.Calls.AskAsync(owner, ClusterChannels.Cursors, CursorService.Kind, CursorQuestionCodec.Encode(Question), timeout, cancellationToken);

    public override CursorAnswer Decode(NodeId coordinator, ReadOnlySpan<byte> payload) =>
        CursorAnswerCodec.TryDecode(payload, out CursorAnswer read) ? read : Unreadable(coordinator);
}
