namespace Walrus.Consensus;

/// <summary>
/// The voter's side of an election. A node responds regardless of its membership, because it may not know yet that it was promoted (Raft
/// thesis 4.1). The candidate counts only voters.
/// </summary>
internal sealed class Voting(NodeContext context)
{
    private LogPosition? _blockingEntry;

    /// <summary>
    /// True if this learner has rejected a candidate because of entries that perhaps no surviving voter has. That candidate holds an
    /// uncommitted promotion of this node and may need its vote, so this node may be the only one that can win.
    /// </summary>
    public bool IsBlockingLearner => _blockingEntry == context.Log.Last && context.Members.Learners.Contains(context.Id);

    /// <summary>
    /// True if a vote request must be ignored. That is the case if this node may not vote, or if the current leader is alive and the
    /// request is not part of a leadership transfer.
    /// </summary>
    public bool Ignores(VoteRequest request) => !context.Options.MayVote || (context.TermAndRole.HasLiveLeader && !request.IsTransfer);

    /// <summary>Responds to a vote request of the current term, or to a pre-vote for a later term.</summary>
    public void Answer(VoteRequest request)
    {
        TermAndRole standing = context.TermAndRole;
        bool hasVote =
            context.Rules.HasVoteFor(request.From, standing.Vote, standing.Leader) || (request.IsPreVote && request.Term > standing.Term);
        bool isGranted = hasVote && context.Rules.IsUpToDate(request.Last, context.Log.Last);
        if (isGranted && !request.IsPreVote)
        {
            standing.GiveVote(request.From);
        }

        RaftLog log = context.Log;
        if (request.Last.Term < log.Last.Term && log.TryGetTerm(log.Committed, out Term committed) && committed < log.Last.Term)
        {
            _blockingEntry = log.Last;
        }

        Reply(request, isGranted);
    }

    /// <summary>Rejects a stale pre-vote, so that its sender learns the current term.</summary>
    public void Reject(VoteRequest request) => Reply(request, isGranted: false);

    private void Reply(VoteRequest request, bool isGranted)
    {
        Term term = isGranted ? request.Term : context.TermAndRole.Term;
        if (term > Term.Zero)
        {
            context.Outbox.Add(new VoteReply(context.Id, request.From, term, request.IsPreVote, isGranted));
        }
    }
}
