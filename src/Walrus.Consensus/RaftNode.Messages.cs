namespace Walrus.Consensus;

/// <content>Handles inbound messages and the role changes that they cause.</content>
public sealed partial class RaftNode
{
    /// <summary>Processes an inbound message. An invalid message yields an outcome, never an exception.</summary>
    public StepOutcome Step(Message message)
    {
        Enter();
        StepOutcome outcome = message.To != Id || !MessageRules.IsSound(message) ? StepOutcome.Malformed : CheckTerm(message);
        if (outcome == StepOutcome.Taken)
        {
            outcome = Dispatch(message);
        }

        Leave();
        return outcome;
    }

    /// <summary>Adopts a newer term and rejects messages of older terms (Raft paper, section 5.1).</summary>
    private StepOutcome CheckTerm(Message message)
    {
        if (message is VoteRequest request && message.Term >= Term && _voting.Ignores(request))
        {
            return StepOutcome.VoteNotConsidered;
        }

        if (message.Term < Term)
        {
            RespondToStaleTerm(message);
            return StepOutcome.Stale;
        }

        // Pre-vote requests and granted pre-votes carry a term that no node has entered yet, so that term is not adopted.
        bool isOnlyAsked = message is VoteRequest { IsPreVote: true } or VoteReply { IsPreVote: true, IsGranted: true };
        if (message.Term > Term && !isOnlyAsked)
        {
            Follow(message.Term, IsFromLeader(message) ? message.From : NodeId.None);
        }

        return StepOutcome.Taken;
    }

    private StepOutcome Dispatch(Message message)
    {
        switch (message)
        {
            case VoteRequest request:
                _voting.Answer(request);
                break;
            case VoteReply reply when Role is Role.PreCandidate or Role.Candidate:
                Conclude(_candidacy.OnReply(reply));
                break;
            case TimeoutNow when MayStand && _leadership is null:
                // A leadership transfer skips the pre-vote.
                Conclude(_candidacy.BecomeCandidate(isTransfer: true));
                break;
            case AppendReply or HeartbeatReply or SnapshotReply:
                bool? isMember = _leadership?.OnReply(message);
                StepDownIfRemoved();
                return isMember == false ? StepOutcome.UnknownSender : StepOutcome.Taken;
            case AppendRequest or Heartbeat or SnapshotChunk:
                return OnLeadersMessage(message);
        }

        return StepOutcome.Taken;
    }

    private static bool IsFromLeader(Message message) => message is AppendRequest or Heartbeat or SnapshotChunk or TimeoutNow;

    private StepOutcome OnLeadersMessage(Message message)
    {
        if (_leadership is not null || (!Leader.IsNone && Leader != message.From))
        {
            return StepOutcome.Contradiction;
        }

        if (Leader == message.From)
        {
            _context.TermAndRole.RestartElectionTimer();
        }
        else
        {
            Follow(Term, message.From);
        }

        return message switch
        {
            SnapshotChunk chunk => _snapshots.OnChunk(chunk),
            _ when _snapshots.Installing is not null => StepOutcome.Installing,
            AppendRequest append => _appends.OnAppend(append),
            _ => _appends.OnHeartbeat((Heartbeat)message),
        };
    }

    /// <summary>Sends the current term to a stale leader or candidate, so that it steps down.</summary>
    private void RespondToStaleTerm(Message message)
    {
        if (message is VoteRequest { IsPreVote: true } request && _context.Options.MayVote)
        {
            _voting.Reject(request);
        }
        else if (message is AppendRequest or Heartbeat or SnapshotChunk)
        {
            _context.Outbox.Add(new AppendReply(Id, message.From, Term, LogIndex.Zero, IsRejected: true, LogPosition.Zero));
        }
    }

    private bool MayStand =>
        (_context.IsElectable || _voting.IsBlockingLearner) && _snapshots.Installing is null
            && Term.Value < MessageRules.LogPositionMax - 1;

    private void StartElection()
    {
        _context.TermAndRole.RestartElectionTimer();
        if (MayStand)
        {
            Conclude(_candidacy.StartPreVote());
        }
    }

    private void Conclude(ElectionState state)
    {
        if (state == ElectionState.Lost)
        {
            Follow(Term, NodeId.None);
        }
        else if (state == ElectionState.Won && Role == Role.PreCandidate)
        {
            Conclude(_candidacy.BecomeCandidate(isTransfer: false));
        }
        else if (state == ElectionState.Won)
        {
            _context.TermAndRole.Lead();
            _leadership = new Leadership(_context);
        }
    }

    private void Follow(Term term, NodeId leader)
    {
        _context.TermAndRole.Follow(term, leader);
        _leadership?.Reads.Reject(_endedReads);
        _leadership = null;
    }

    private void StepDownIfRemoved()
    {
        bool isVoter = _context.Rules.Electorate(Members).Contains(Id);
        if (_leadership is { HasCommittedInTerm: true } leadership && _context.Rules.StepsDown(isVoter, leadership.IsChangePending))
        {
            // Send the commit index before stepping down, so that followers can apply without waiting for an election.
            leadership.Dispatch(_endedReads);
            Follow(Term, NodeId.None);
        }
    }
}
