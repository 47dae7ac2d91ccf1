using Walrus.Peers;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// What a node does with proposals and reads of others: gives them to its own host, and answers what that says. It never sends them on: a node that does not
/// lead says so, and names the leader that it knows.
/// </summary>
internal sealed class ForwardService(IAnswerCodec codec) : IPeerRequestHandler
{
    private readonly Occupancy _room = new(Limits.ForwardsHandledMax, Limits.ForwardBytesHandledMax);
    private RaftHost? _host;

    /// <summary>The request is of no version that this node understands; nothing was done.</summary>
    public static RefusalCode Unreadable { get; } = new(RefusalCode.ServicesFrom);

    /// <summary>From here on requests go to <paramref name="host"/>.</summary>
    public void Join(RaftHost host) => Volatile.Write(ref _host, host);

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        bool isRead = request.Kind == RaftClient.ReadKind;
        if (!ForwardFormat.TryReadRequest(request.Payload, out ReadOnlyMemory<byte> command) || (isRead && !command.IsEmpty))
        {
            Volatile.Read(ref _host)?.ReportUnreadable(request.From.Node, "an invalid forwarded request");
            return PeerReply.Refuse(Unreadable, "not a forwarded request of a known version");
        }

        if (Volatile.Read(ref _host) is not { } host)
        {
            return Reply(new RaftAnswer(RaftEnd.NotLeader));
        }

        if (command.Length > Limits.ProposalBytesMax)
        {
            return Reply(new RaftAnswer(RaftEnd.TooLarge, Leader: host.Status.Leader));
        }

        if (!_room.TryEnter(command.Length))
        {
            return Reply(new RaftAnswer(RaftEnd.Busy, Leader: host.Status.Leader));
        }

        try
        {
            return isRead
                ? Reply(await host.ReadIndexAsync(cancellationToken))
                : Reply(await host.ProposeAsync(command.ToArray(), cancellationToken), hasAnswer: true); // The link takes its bytes back.
        }
        finally
        {
            _room.Leave(command.Length);
        }
    }

    private PeerReply Reply(RaftAnswer answer, bool hasAnswer = false)
    {
        byte[] machine = hasAnswer && answer.End == RaftEnd.Done ? codec.Encode(answer.Answer) : [];
        return machine.Length <= Limits.ForwardAnswerBytesMax
            ? PeerReply.Answer(new PeerPayload(ForwardFormat.WriteAnswerHead(answer), machine))
            : Reply(new RaftAnswer(RaftEnd.Unknown, Leader: answer.Leader));
    }
}
