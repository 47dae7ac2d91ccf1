using System.Collections.Immutable;

namespace Walrus.Consensus;

internal enum ElectionState
{
    Open = 0,

    Won = 1,

    /// <summary>A majority of the voters rejected the candidate.</summary>
    Lost = 2,
}

/// <summary>The candidate's side of an election: pre-vote (Raft thesis 9.6), then the vote (Raft paper, section 5.2).</summary>
internal sealed class Candidacy(NodeContext context)
{
    private readonly Dictionary<NodeId, bool> _votes = []; // Only the first response of each node counts.
    private bool _isTransfer;

    /// <summary>Starts the pre-vote phase.</summary>
    public ElectionState StartPreVote()
    {
        context.TermAndRole.StartPreVote();
        return Ask(context.TermAndRole.Term.Next, isPreVote: true);
    }

    /// <summary>
    /// Increments the term and requests votes. <paramref name="isTransfer"/> is true if a leadership transfer triggered the election.
    /// </summary>
    public ElectionState BecomeCandidate(bool isTransfer)
    {
        _isTransfer = isTransfer;
        context.TermAndRole.BecomeCandidate();
        return Ask(context.TermAndRole.Term, isPreVote: false);
    }

    /// <summary>Counts a response for the current election phase and ignores stale responses.</summary>
    public ElectionState OnReply(VoteReply reply)
    {
        bool isPreVote = context.TermAndRole.Role == Role.PreCandidate;
        Term asked = isPreVote ? context.TermAndRole.Term.Next : context.TermAndRole.Term;
        bool isAnswer = reply.IsPreVote == isPreVote && (reply.Term == asked || !reply.IsGranted);
        if (!isAnswer)
        {
            return ElectionState.Open;
        }

        _votes.TryAdd(reply.From, reply.IsGranted);
        return Count();
    }

    private ElectionState Ask(Term term, bool isPreVote)
    {
        _votes.Clear();
        _votes.Add(context.Id, true);
        foreach (NodeId voter in context.Rules.Electorate(context.Members))
        {
            if (voter != context.Id)
            {
                context.Outbox.Add(new VoteRequest(context.Id, voter, term, context.Log.Last, isPreVote, _isTransfer && !isPreVote));
            }
        }

        return Count();
    }

    /// <summary>Tallies the votes against the current membership, which can change during the election.</summary>
    private ElectionState Count()
    {
        ImmutableArray<NodeId> electorate = context.Rules.Electorate(context.Members);
        int majority = context.Rules.Majority(electorate.Length);
        if (electorate.Count(_votes.GetValueOrDefault) >= majority)
        {
            return ElectionState.Won;
        }

        int possible = electorate.Count(voter => _votes.GetValueOrDefault(voter, true));
        return possible < majority ? ElectionState.Lost : ElectionState.Open;
    }
}
