namespace Walrus.Consensus.Runtime;

/// <summary>The end of a proposal, a membership change, a read barrier or a hand-over of leadership, at this node or at the one that it asked.</summary>
/// <param name="End">How it ended.</param>
/// <param name="Position">
/// Of a proposal or a change, its place in the log, if it was given one. Of a read that is done, an index that is applied at least.
/// </param>
/// <param name="Leader">The leader, as far as the answering node knows; <see cref="NodeId.None"/> when it does not.</param>
/// <param name="Answer">What the state machine answered; null unless a proposal is done.</param>
public readonly record struct RaftAnswer(RaftEnd End, LogPosition Position = default, NodeId Leader = default, object? Answer = null);

/// <summary>
/// How a request to the group ended. The numbers up to <see cref="Unknown"/> are on the wire (docs/formats/raft-forwarding.md); the others end what is never
/// forwarded.
/// </summary>
public enum RaftEnd
{
    /// <summary>
    /// A proposal or a change is committed, durable on a majority, and applied. After a read, the machine's answers include everything that was answered
    /// anywhere before it was asked for. A hand-over is under way; its result shows within an election timeout.
    /// </summary>
    Done = 0,

    /// <summary>Nothing was done: the node does not lead, or no longer. <see cref="RaftAnswer.Leader"/> may.</summary>
    NotLeader = 1,

    /// <summary>Nothing was done: too much waits, leadership is being handed over, or there is no way to the leader now. Try again later.</summary>
    Busy = 2,

    /// <summary>Nothing was done: it is longer than <see cref="Limits.ProposalBytesMax"/>, or than the node's store takes.</summary>
    TooLarge = 3,

    /// <summary>It will never be applied: another leader's entry took its place. Safe to propose again.</summary>
    Replaced = 4,

    /// <summary>Nothing was done: the node's host has stopped.</summary>
    Stopped = 5,

    /// <summary>
    /// It may be applied, now or later, or never: leadership was lost and the outcome was not learned in time, a snapshot passed its place, the answer got
    /// lost, or the host stopped. Ask the state before proposing again, or propose what does no harm twice.
    /// </summary>
    Unknown = 6,

    /// <summary>Nothing was done: another membership change is under way, or the leader is too new. Try again later.</summary>
    ChangePending = 7,

    /// <summary>
    /// Nothing was done: the change makes no sense with the members as they are, or leadership was to go to this node or to one that is no voter.
    /// </summary>
    Invalid = 8,

    /// <summary>Nothing was done: the learner lacks too much to become a voter. Try again later.</summary>
    NotCaughtUp = 9,
}
