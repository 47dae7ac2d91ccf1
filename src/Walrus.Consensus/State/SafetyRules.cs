using System.Collections.Immutable;

namespace Walrus.Consensus;

/// <summary>
/// Raft's safety rules, each with its reference to the Raft paper or thesis. They are virtual only so that mutation tests can inject bugs
/// for the simulator to find.
/// </summary>
internal class SafetyRules
{
    /// <summary>The unmodified Raft safety rules, without injected bugs.</summary>
    public static SafetyRules Standard { get; } = new();

    /// <summary>Only voters count in elections and commits, never learners (Raft thesis 4.2.1).</summary>
    public virtual ImmutableArray<NodeId> Electorate(MemberSet members) => members.Voters;

    /// <summary>The smallest quorum size at which any two quorums overlap (Raft paper, section 5.2).</summary>
    public virtual int Majority(int voters) => (voters / 2) + 1;

    /// <summary>
    /// One vote per term, first come, first served (Raft paper, section 5.2). No new vote is granted once the term's leader is known.
    /// </summary>
    public virtual bool HasVoteFor(NodeId candidate, NodeId vote, NodeId leader) => vote == candidate || (vote.IsNone && leader.IsNone);

    /// <summary>
    /// A candidate's log must be at least as up-to-date as the voter's (Raft paper, section 5.4.1). This also applies to pre-votes.
    /// </summary>
    public virtual bool IsUpToDate(LogPosition candidate, LogPosition own) =>
        candidate.Term > own.Term || (candidate.Term == own.Term && candidate.Index >= own.Index);

    /// <summary>
    /// A node that lost its state must not acknowledge entries or heartbeats. It may have forgotten a vote for a newer leader, and would
    /// then count in two leaders' quorums.
    /// </summary>
    public virtual bool MayAcknowledge(bool mayVote) => mayVote;

    /// <summary>A new term begins without a vote; the vote of the old term does not carry over.</summary>
    public virtual NodeId VoteOnNewTerm(NodeId oldVote) => NodeId.None;

    /// <summary>The AppendEntries consistency check: the previous entry must match (Raft paper, section 5.3).</summary>
    public virtual bool AcceptsEntriesAfter(bool holdsPrevious) => holdsPrevious;

    /// <summary>
    /// An entry whose term differs from that of the leader's entry is replaced, along with all later entries (Raft paper, section 5.3). A
    /// matching entry is never replaced.
    /// </summary>
    public virtual bool IsConflict(Term own, Term leaders) => own != leaders;

    /// <summary>The leader counts its own log towards a commit only as far as it is durable.</summary>
    public virtual LogIndex OwnCopy(LogIndex durable, LogIndex last) => durable;

    /// <summary>Only entries of the leader's own term are committed by counting replicas (Raft paper, section 5.4.2).</summary>
    public virtual bool MayCommit(Term entry, Term current) => entry == current;

    /// <summary>
    /// A heartbeat's commit index is capped at the match index, because the follower may hold different entries beyond it.
    /// </summary>
    public virtual LogIndex CommittedFor(LogIndex committed, LogIndex matched) => LogIndex.Min(committed, matched);

    /// <summary>Entries are applied when they are committed, not before.</summary>
    public virtual LogIndex Applicable(LogIndex committed, LogIndex last) => committed;

    /// <summary>
    /// A leader may change the membership only after all earlier changes and an entry of its own term are committed. Otherwise two leaders
    /// could each make a change that the other does not know about (Raft thesis 4.1 and its erratum of 2015).
    /// </summary>
    public virtual bool MayChangeMembership(bool isChangePending, bool hasCommittedInTerm) => !isChangePending && hasCommittedInTerm;

    /// <summary>Truncating a membership entry rolls the change back (Raft thesis 4.1).</summary>
    public virtual bool RollsBackMembership => true;

    /// <summary>A leader steps down once its removal from the voters is committed (Raft thesis 4.2.2).</summary>
    public virtual bool StepsDown(bool isVoter, bool isChangePending) => !isVoter && !isChangePending;

    /// <summary>
    /// A leader serves reads only after committing in its term. Before that, its commit index may be stale (Raft thesis 6.4).
    /// </summary>
    public virtual bool MayRead(bool hasCommittedInTerm) => hasCommittedInTerm;

    /// <summary>A read needs a majority to confirm leadership after the read arrived (Raft thesis 6.4).</summary>
    public virtual bool IsConfirmed(long askedIn, long confirmedRound) => confirmedRound >= askedIn;

    /// <summary>
    /// A snapshot at or below the commit index is stale. Installing it would roll back applied entries (Raft paper, section 7).
    /// </summary>
    public virtual bool IsNews(Snapshot snapshot, LogIndex committed) => snapshot.Position.Index > committed;
}
