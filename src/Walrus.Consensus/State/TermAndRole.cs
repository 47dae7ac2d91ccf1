namespace Walrus.Consensus;

/// <summary>The node's term, vote, role, known leader and election timer. Starts as a follower in the restored term.</summary>
internal sealed class TermAndRole(RaftOptions options, SafetyRules rules, ElectionJitter jitter, Term restoredTerm, NodeId restoredVote)
{
    private int _electionTimeout = DrawTimeout(options.ElectionTicks, jitter);

    public Term Term { get; private set; } = restoredTerm;

    public NodeId Vote { get; private set; } = restoredVote;

    public Role Role { get; private set; }

    public NodeId Leader { get; private set; }

    /// <summary>The ticks since the last message from the leader, or since this node entered its current role.</summary>
    public int ElectionTicksElapsed { get; private set; }

    /// <summary>
    /// True if a message from the leader arrived within the election timeout. Vote requests are then ignored, so that a partitioned or
    /// removed node cannot disrupt the cluster (Raft thesis 4.2.3).
    /// </summary>
    public bool HasLiveLeader => !Leader.IsNone && ElectionTicksElapsed < options.ElectionTicks;

    /// <summary>True when the randomized election timeout has elapsed.</summary>
    public bool IsElectionDue => ElectionTicksElapsed >= _electionTimeout;

    /// <summary>True when the leader must check that it still reaches a majority.</summary>
    public bool IsQuorumCheckDue => ElectionTicksElapsed >= options.ElectionTicks;

    public void Tick() => ElectionTicksElapsed = Math.Min(ElectionTicksElapsed + 1, 2 * RaftOptions.ElectionTicksMax);

    /// <summary>Restarts the timer with a new random timeout.</summary>
    public void RestartElectionTimer()
    {
        ElectionTicksElapsed = 0;
        _electionTimeout = DrawTimeout(options.ElectionTicks, jitter);
    }

    public void Follow(Term term, NodeId leader)
    {
        Enter(term);
        Become(Role.Follower, leader);
    }

    public void StartPreVote() => Become(Role.PreCandidate, NodeId.None);

    public void BecomeCandidate()
    {
        Enter(Term.Next);
        Vote = options.Id;
        Become(Role.Candidate, NodeId.None);
    }

    public void Lead()
    {
        Invariant.Holds(Role == Role.Candidate, "only a candidate may become the Raft leader");
        Become(Role.Leader, options.Id);
    }

    /// <summary>Records the vote and restarts the election timer.</summary>
    public void GiveVote(NodeId candidate)
    {
        Vote = candidate;
        RestartElectionTimer();
    }

    private static int DrawTimeout(int ticks, ElectionJitter jitter) => ticks + Math.Clamp(jitter(ticks), 0, ticks - 1);

    private void Enter(Term term)
    {
        Invariant.Holds(term >= Term, "the Raft term must never decrease");
        if (term > Term)
        {
            Term = term;
            Vote = rules.VoteOnNewTerm(Vote);
        }
    }

    private void Become(Role role, NodeId leader)
    {
        Role = role;
        Leader = leader;
        RestartElectionTimer();
    }
}
