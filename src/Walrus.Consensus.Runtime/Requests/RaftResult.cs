namespace Walrus.Consensus.Runtime;

/// <summary>The result of a proposal, membership change, read barrier or leadership transfer.</summary>
/// <param name="End">The outcome.</param>
/// <param name="Position">The entry's log position, if assigned. For a successful read, an index that has been applied.</param>
/// <param name="Leader">The leader known to the responding node, or <see cref="NodeId.None"/>.</param>
/// <param name="Answer">The state machine's result. Null unless a proposal succeeded.</param>
public readonly record struct RaftResult(RaftOutcome End, LogPosition Position = default, NodeId Leader = default, object? Answer = null);

/// <summary>
/// The outcome of a Raft request. The values up to <see cref="Unknown"/> are part of the wire format
/// (docs/internals/formats/raft-forwarding.md).
/// </summary>
public enum RaftOutcome
{
    /// <summary>Success. The entry is committed and applied, the read barrier has passed, or the leadership transfer has started.</summary>
    Done = 0,

    /// <summary>Rejected: the node is not the leader. <see cref="RaftResult.Leader"/> may hold a hint.</summary>
    NotLeader = 1,

    /// <summary>
    /// Rejected: too many requests are pending, leadership is being transferred, or the leader is unreachable. Retry later.
    /// </summary>
    Busy = 2,

    /// <summary>Rejected: the command exceeds <see cref="RaftLimits.ProposalBytesMax"/> or the store's entry size limit.</summary>
    TooLarge = 3,

    /// <summary>Another leader overwrote the entry, so it will never be applied. Safe to retry.</summary>
    Replaced = 4,

    /// <summary>Rejected: the host has stopped.</summary>
    Stopped = 5,

    /// <summary>
    /// The command may or may not be applied: leadership was lost, a snapshot replaced the entry, the response was lost, or the host
    /// stopped. Retry only idempotent commands, or check the state first.
    /// </summary>
    Unknown = 6,

    /// <summary>Rejected: another membership change is in progress, or the leader has not committed in its term yet. Retry later.</summary>
    ChangePending = 7,

    /// <summary>Rejected: the change does not fit the current membership, or the transfer target is this node or is not a voter.</summary>
    Invalid = 8,

    /// <summary>Rejected: the learner lags too far to be promoted. Retry later.</summary>
    NotCaughtUp = 9,
}
