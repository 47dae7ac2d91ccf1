using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Takes calls that other nodes send to a group's owner, and never sends one on.</summary>
internal sealed class GroupService(CursorHost host, CursorLog log) : IPeerRequestHandler
{
    /// <summary>A <see cref="GroupQuestion"/>.</summary>
    public static MessageKind Kind { get; } = new(1);

    /// <summary>The sender stops: what its clients wait for is to end now.</summary>
    public static MessageKind EndWaits { get; } = new(2);

    /// <summary>The request could not be read.</summary>
    public static RefusalCode Malformed { get; } = new(RefusalCode.ServicesFrom);

    /// <summary>The call is taken in before the first wait, so calls of one sender keep their order.</summary>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        if (request.Kind == EndWaits)
        {
            host.EndWaits(request.From.Node);
            return PeerReply.Answer(PeerPayload.Empty);
        }

        if (GroupQuestionCodec.Decode(request.Payload.Span) is not { } question)
        {
            log.Malformed(request.From.Node, "a call to a group");
            return PeerReply.Refuse(Malformed, "The call to a group cannot be read.");
        }

        using GroupAnswer answer = await host.Take(new GroupTurn(question, request.From.Node, cancellationToken)).End;
        return PeerReply.Answer(new PeerPayload(GroupAnswerCodec.Encode(answer)));
    }
}
