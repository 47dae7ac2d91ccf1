namespace Walrus.Consensus;

/// <summary>The state shared by the components of one <see cref="RaftNode"/>.</summary>
internal sealed record NodeContext(RaftOptions Options, SafetyRules Rules, TermAndRole TermAndRole, RaftLog Log)
{
    /// <summary>Messages for the next <see cref="Ready"/>.</summary>
    public List<Message> Outbox { get; } = [];

    public NodeId Id => Options.Id;

    public MemberSet Members => Log.Memberships.Current;

    /// <summary>
    /// True if this node may start an election: it is a voter, or its removal from the voters is not committed yet (Raft thesis 4.2.2). The
    /// second case is needed because this node may have the longest log, in which case no other node could win.
    /// </summary>
    public bool IsElectable => Options.MayVote && (IsVoterIn(Members) || IsVoterIn(Log.Memberships.At(Log.Committed)));

    /// <summary>
    /// Acknowledges the log up to <paramref name="index"/>. A node that may not vote sends only a progress hint, which does not count
    /// towards a commit.
    /// </summary>
    public void Acknowledge(NodeId leader, LogIndex index)
    {
        bool isPromise = Rules.MayAcknowledge(Options.MayVote);
        Outbox.Add(isPromise
            ? new AppendReply(Id, leader, TermAndRole.Term, index, IsRejected: false, LogPosition.Zero)
            : new AppendReply(Id, leader, TermAndRole.Term, LogIndex.Zero, IsRejected: true, Log.LastAtMost(index, TermAndRole.Term)));
    }

    private bool IsVoterIn(MemberSet members) => Rules.Electorate(members).Contains(Options.Id);
}
