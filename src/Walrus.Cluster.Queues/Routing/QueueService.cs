using Walrus.Peers;

namespace Walrus.Cluster.Queues;

/// <summary>Serves group requests forwarded by other nodes. Never forwards them again.</summary>
internal sealed class QueueService(CursorHost host, CursorLog log) : IPeerRequestHandler
{
    public static MessageKind Kind { get; } = new(1);

    /// <summary>Sent by a stopping node to end its clients' long polls.</summary>
    public static MessageKind EndWaits { get; } = new(2);

    /// <summary>The request could not be decoded.</summary>
    public static PeerErrorCode Malformed { get; } = new(PeerErrorCode.ServicesFrom);

    /// <summary>Queues the request before the first await, which preserves each sender's order.</summary>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        if (request.Kind == EndWaits)
        {
            host.EndWaits(request.From.Node);
            return PeerReply.Answer(PeerPayload.Empty);
        }

        if (QueueRequestCodec.Decode(request.Payload.Span) is not { } question)
        {
            log.Malformed(request.From.Node, "a group request");
            return PeerReply.Reject(Malformed, "The group request is malformed.");
        }

        using QueueRpcResponse response = await host.Take(new PendingQueueRequest(question, request.From.Node, cancellationToken)).End;
        return PeerReply.Answer(new PeerPayload(QueueResponseCodec.Encode(response, question.IsWhole)));
    }
}
