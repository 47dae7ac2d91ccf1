using Walrus.Peers;

namespace Walrus.Cluster.Queues;

/// <summary>Serves cursor requests forwarded by other nodes. Never forwards them again.</summary>
internal sealed class CursorService(CursorHost host, CursorLog log) : IPeerRequestHandler
{
    public static MessageKind Kind { get; } = new(1);

    /// <summary>The request could not be decoded.</summary>
    public static PeerErrorCode Malformed { get; } = new(PeerErrorCode.ServicesFrom);

    /// <summary>Queues the request before the first await, which preserves each sender's order.</summary>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        if (!CursorRequestCodec.TryDecode(request.Payload.Span, out CursorRpcRequest question))
        {
            log.Malformed(request.From.Node, "a cursor request");
            return PeerReply.Reject(Malformed, "The cursor request is malformed.");
        }

        CursorRpcResponse response = await host.Take(new QueuedCursorRequest(question, cancellationToken)).End;
        return PeerReply.Answer(new PeerPayload(CursorResponseCodec.EncodeHead(response), response.Entry?.Value ?? default));
    }
}
