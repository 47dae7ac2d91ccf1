namespace Walrus.Consensus;

/// <summary>What every part of one node shares.</summary>
/// <param name="Options">How the node behaves.</param>
/// <param name="Rules">The rules that safety rests on.</param>
/// <param name="Standing">Term, vote and role.</param>
/// <param name="Log">The log and what is committed of it.</param>
internal sealed record NodeContext(RaftOptions Options, SafetyRules Rules, Standing Standing, RaftLog Log)
{
    /// <summary>Messages for the next <see cref="Ready"/>.</summary>
    public List<Message> Outbox { get; } = [];

    /// <summary>This node.</summary>
    public NodeId Id => Options.Id;

    /// <summary>The membership in force.</summary>
    public MemberSet Members => Log.Memberships.Current;

    /// <summary>
    /// True when this node may stand for election: as a voter, and also when the change that took its vote is not committed yet (thesis 4.2.2). The other
    /// voters may not hold that change; then this node's log is the longest, and no other node can be elected.
    /// </summary>
    public bool IsElectable => Options.MayVote && (IsVoterIn(Members) || IsVoterIn(Log.Memberships.At(Log.Committed)));

    /// <summary>
    /// Tells a leader that everything up to <paramref name="index"/> is here and equals its log: a promise, or, from a node that may make none, only word
    /// of where to go on.
    /// </summary>
    public void Acknowledge(NodeId leader, LogIndex index)
    {
        bool isPromise = Rules.MayPromise(Options.MayVote);
        Outbox.Add(isPromise
            ? new AppendReply(Id, leader, Standing.Term, index, IsRejected: false, LogPosition.Zero)
            : new AppendReply(Id, leader, Standing.Term, LogIndex.Zero, IsRejected: true, Log.LastAtMost(index, Standing.Term)));
    }

    private bool IsVoterIn(MemberSet members) => Rules.Electorate(members).Contains(Options.Id);
}
