using Walrus.Peers;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// Serves proposals and reads that other nodes forward. Never forwards them again: a follower responds with NotLeader and a leader hint.
/// </summary>
internal sealed class ForwardService(IResultCodec codec) : IPeerRequestHandler
{
    /// <summary>Maximum concurrent forwarded requests on a leader. Further requests are rejected as busy.</summary>
    public const int ForwardsHandledMax = 4_096;

    /// <summary>Maximum bytes of concurrent forwarded requests. A single larger request is allowed.</summary>
    public const long BytesHandledMax = 64L * 1024 * 1024;

    private readonly InFlightLimiter _room = new(ForwardsHandledMax, BytesHandledMax);
    private RaftHost? _host;

    /// <summary>The error code for a forwarded request that was not executed because it is malformed or has an unknown version.</summary>
    public static PeerErrorCode Unreadable { get; } = new(PeerErrorCode.ServicesFrom);

    public void Join(RaftHost host) => Volatile.Write(ref _host, host);

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        bool isRead = request.Kind == RaftClient.ReadKind;
        if (!ForwardFormat.TryReadRequest(request.Payload, out ReadOnlyMemory<byte> command) || (isRead && !command.IsEmpty))
        {
            Volatile.Read(ref _host)?.ReportUnreadable(request.From.Node, "an invalid forwarded request");
            return PeerReply.Reject(Unreadable, "the forwarded Raft request is malformed or has an unsupported version");
        }

        if (Volatile.Read(ref _host) is not { } host)
        {
            return Reply(new RaftResult(RaftOutcome.NotLeader));
        }

        if (command.Length > RaftLimits.ProposalBytesMax)
        {
            return Reply(new RaftResult(RaftOutcome.TooLarge, Leader: host.Status.Leader));
        }

        if (!_room.TryEnter(command.Length))
        {
            return Reply(new RaftResult(RaftOutcome.Busy, Leader: host.Status.Leader));
        }

        try
        {
            return isRead
                ? Reply(await host.ReadIndexAsync(cancellationToken))
                // Copy the command, because the peer connection reuses its receive buffer.
                : Reply(await host.ProposeAsync(command.ToArray(), cancellationToken), hasAnswer: true);
        }
        finally
        {
            _room.Leave(command.Length);
        }
    }

    private PeerReply Reply(RaftResult response, bool hasAnswer = false)
    {
        byte[] machine = hasAnswer && response.End == RaftOutcome.Done ? codec.Encode(response.Answer) : [];
        return machine.Length <= ForwardFormat.AnswerBytesMax
            ? PeerReply.Answer(new PeerPayload(ForwardFormat.WriteResponseHeader(response), machine))
            : Reply(new RaftResult(RaftOutcome.Unknown, Leader: response.Leader));
    }
}
