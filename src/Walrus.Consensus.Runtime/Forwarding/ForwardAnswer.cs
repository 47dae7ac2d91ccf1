namespace Walrus.Consensus.Runtime;

/// <summary>What the node that was asked says of a try.</summary>
/// <param name="End">How it ended.</param>
/// <param name="Position">Of a proposal that is done, its place in the log; of a read that is confirmed, an index that must be applied. Else zero.</param>
/// <param name="Leader">The leader, as far as the answering node knows.</param>
/// <param name="Answer">What the machine answered; null unless a proposal is done.</param>
internal readonly record struct ForwardAnswer(ForwardEnd End, LogPosition Position = default, NodeId Leader = default, object? Answer = null)
{
    /// <summary>The same of a host's own answer.</summary>
    public static ForwardAnswer Of(ProposalAnswer answer) => new(
        answer.End switch
        {
            ProposalEnd.Applied => ForwardEnd.Done,
            ProposalEnd.NotLeader => ForwardEnd.NotLeader,
            ProposalEnd.Busy => ForwardEnd.Busy,
            ProposalEnd.TooLarge => ForwardEnd.TooLarge,
            ProposalEnd.Replaced => ForwardEnd.Replaced,
            ProposalEnd.Stopped => ForwardEnd.Stopped,
            _ => ForwardEnd.Unknown, // The others are membership changes'.
        },
        answer.Position,
        answer.Leader,
        answer.Answer);

    /// <summary>The same of a host's own answer to a read.</summary>
    public static ForwardAnswer Of(ReadAnswer answer) => new(
        answer.End switch
        {
            ReadEnd.Confirmed => ForwardEnd.Done,
            ReadEnd.NotLeader => ForwardEnd.NotLeader,
            ReadEnd.Busy => ForwardEnd.Busy,
            _ => ForwardEnd.Stopped,
        },
        new LogPosition(answer.Index, Term.Zero),
        answer.Leader);

    /// <summary>As the end of a proposal. Only for ends that <see cref="LeaderRedirect"/> ends with.</summary>
    public ProposalAnswer ToProposalAnswer() => new(
        End switch
        {
            ForwardEnd.Done => ProposalEnd.Applied,
            ForwardEnd.TooLarge => ProposalEnd.TooLarge,
            ForwardEnd.Stopped => ProposalEnd.Stopped,
            _ => ProposalEnd.Unknown,
        },
        Position,
        Leader,
        Answer);
}

/// <summary>How one try of a proposal or a read ended, here or at another node. The numbers are on the wire (docs/formats/raft-forwarding.md).</summary>
internal enum ForwardEnd : byte
{
    /// <summary>Committed and applied at the leader; of a read: confirmed.</summary>
    Done = 0,

    /// <summary>Nothing was done: the node that was asked does not lead, or no leader is known.</summary>
    NotLeader = 1,

    /// <summary>Nothing was done, and later it may be: too much waits, or there is no way to the leader now.</summary>
    Busy = 2,

    /// <summary>Nothing was done: the command is too large.</summary>
    TooLarge = 3,

    /// <summary>It will never be applied: another leader's entry took its place.</summary>
    Replaced = 4,

    /// <summary>Nothing was done: the host of the node that was asked has stopped.</summary>
    Stopped = 5,

    /// <summary>The outcome is unknown.</summary>
    Unknown = 6,
}

/// <summary>The state machine's answers as bytes, on their way from the leader to the node that proposed. Called concurrently.</summary>
public interface IAnswerCodec
{
    /// <summary>
    /// The bytes of an answer, at most <see cref="Limits.ForwardAnswerBytesMax"/>; of null, too, where the machine gives none. If this throws, or gives more,
    /// the proposer is told that the outcome is unknown.
    /// </summary>
    byte[] Encode(object? answer);

    /// <summary>The answer of which another node of the cluster says that these are its bytes. False when they are not; must not throw whatever they hold.</summary>
    bool TryDecode(ReadOnlySpan<byte> bytes, out object? answer);
}
