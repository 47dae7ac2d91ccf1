namespace Walrus.Consensus;

/// <summary>The immediate outcome of a proposal.</summary>
public enum ProposalOutcome
{
    /// <summary>Appended to the leader's log. The proposal succeeds if an entry with the same index and term is later committed.</summary>
    Appended = 0,

    /// <summary>Rejected: this node is not the leader. <see cref="ProposalResult.Leader"/> may hold a hint.</summary>
    NotLeader = 1,

    /// <summary>Rejected: too many bytes are uncommitted, or leadership is being transferred. Retry later.</summary>
    Busy = 2,

    /// <summary>Rejected: the command exceeds <see cref="RaftLimits.ProposalBytesMax"/>.</summary>
    TooLarge = 3,

    /// <summary>
    /// Rejected: another membership change is uncommitted, or this leader has not committed an entry in its term yet. Retry later.
    /// </summary>
    ChangePending = 4,

    /// <summary>Rejected: the change does not fit the current membership.</summary>
    Invalid = 5,

    /// <summary>
    /// Rejected: the learner to promote lacks more than <see cref="RaftNode.PromotionLagEntriesMax"/> entries, or has acknowledged none
    /// yet. Retry later.
    /// </summary>
    NotCaughtUp = 6,
}

/// <summary>The immediate result of a proposal, with its log position if it was appended and the leader if known.</summary>
public readonly record struct ProposalResult(ProposalOutcome Outcome, LogPosition Position, NodeId Leader);
