using System.Collections.Immutable;

namespace Walrus.Consensus;

/// <summary>How an election stands.</summary>
internal enum ElectionState
{
    /// <summary>Neither a majority for nor one against.</summary>
    Open = 0,

    /// <summary>A majority is for it.</summary>
    Won = 1,

    /// <summary>A majority is against it.</summary>
    Lost = 2,
}

/// <summary>The candidate's side of an election: first the question whether it would be elected (thesis 9.6), then the election (paper, section 5.2).</summary>
internal sealed class Candidacy(NodeContext parts)
{
    private readonly Dictionary<NodeId, bool> _votes = []; // The first answer of each node.
    private bool _isTransfer;

    /// <summary>Asks the other voters whether they would elect this node.</summary>
    public ElectionState AskBeforeElection()
    {
        parts.Standing.AskBeforeElection();
        return Ask(parts.Standing.Term.Next, isPreVote: true);
    }

    /// <summary>Enters the next term and asks for votes. <paramref name="isTransfer"/>: the leader wants it so.</summary>
    public ElectionState StandForElection(bool isTransfer)
    {
        _isTransfer = isTransfer;
        parts.Standing.StandForElection();
        return Ask(parts.Standing.Term, isPreVote: false);
    }

    /// <summary>Counts an answer to the question that is open; others are too late.</summary>
    public ElectionState OnReply(VoteReply reply)
    {
        bool isPreVote = parts.Standing.Role == Role.PreCandidate;
        Term asked = isPreVote ? parts.Standing.Term.Next : parts.Standing.Term;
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
        _votes.Add(parts.Id, true);
        foreach (NodeId voter in parts.Rules.Electorate(parts.Members))
        {
            if (voter != parts.Id)
            {
                parts.Outbox.Add(new VoteRequest(parts.Id, voter, term, parts.Log.Last, isPreVote, _isTransfer && !isPreVote));
            }
        }

        return Count();
    }

    /// <summary>Counts the voters of the membership in force now: it can change while votes come in.</summary>
    private ElectionState Count()
    {
        ImmutableArray<NodeId> electorate = parts.Rules.Electorate(parts.Members);
        int majority = parts.Rules.Majority(electorate.Length);
        if (electorate.Count(_votes.GetValueOrDefault) >= majority)
        {
            return ElectionState.Won;
        }

        int possible = electorate.Count(voter => _votes.GetValueOrDefault(voter, true));
        return possible < majority ? ElectionState.Lost : ElectionState.Open;
    }
}
