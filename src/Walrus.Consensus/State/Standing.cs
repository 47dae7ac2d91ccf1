namespace Walrus.Consensus;

/// <summary>Where the node stands in the election of leaders: term, vote, role, known leader, and the ticks that count towards the next election.</summary>
/// <remarks>It begins as a follower in the restored term.</remarks>
internal sealed class Standing(RaftOptions options, SafetyRules rules, ElectionJitter jitter, Term restoredTerm, NodeId restoredVote)
{
    private int _electionTimeout = DrawTimeout(options.ElectionTicks, jitter);

    /// <summary>The newest term seen.</summary>
    public Term Term { get; private set; } = restoredTerm;

    /// <summary>This node's vote in <see cref="Term"/>.</summary>
    public NodeId Vote { get; private set; } = restoredVote;

    /// <summary>The present role.</summary>
    public Role Role { get; private set; }

    /// <summary>The leader of <see cref="Term"/>, if known.</summary>
    public NodeId Leader { get; private set; }

    /// <summary>Ticks since the leader was last heard of, or since the role began.</summary>
    public int ElectionTicksElapsed { get; private set; }

    /// <summary>
    /// True while the leader was heard from recently: vote requests are not even considered (thesis 4.2.3), so a node that was cut off, or removed without
    /// knowing it, cannot force an election.
    /// </summary>
    public bool HoldsToLeader => !Leader.IsNone && ElectionTicksElapsed < options.ElectionTicks;

    /// <summary>True when a follower or candidate has waited long enough.</summary>
    public bool IsElectionDue => ElectionTicksElapsed >= _electionTimeout;

    /// <summary>True when a leader has to look whether a majority is still there.</summary>
    public bool IsQuorumCheckDue => ElectionTicksElapsed >= options.ElectionTicks;

    /// <summary>One tick has passed.</summary>
    public void Tick() => ElectionTicksElapsed = Math.Min(ElectionTicksElapsed + 1, 2 * Limits.ElectionTicksMax);

    /// <summary>Waits a full, newly drawn time again.</summary>
    public void RestartElectionTimer()
    {
        ElectionTicksElapsed = 0;
        _electionTimeout = DrawTimeout(options.ElectionTicks, jitter);
    }

    /// <summary>Follows <paramref name="leader"/>, or no leader yet, in <paramref name="term"/>.</summary>
    public void Follow(Term term, NodeId leader)
    {
        Enter(term);
        Become(Role.Follower, leader);
    }

    /// <summary>Asks whether it would be elected; term and vote stay.</summary>
    public void AskBeforeElection() => Become(Role.PreCandidate, NodeId.None);

    /// <summary>Stands for election in the next term, with its own vote.</summary>
    public void StandForElection()
    {
        Enter(Term.Next);
        Vote = options.Id;
        Become(Role.Candidate, NodeId.None);
    }

    /// <summary>Leads the term for which it was elected.</summary>
    public void Lead()
    {
        Invariant.Holds(Role == Role.Candidate, "only candidates become leaders");
        Become(Role.Leader, options.Id);
    }

    /// <summary>Gives its vote to <paramref name="candidate"/>, and the candidate time to win.</summary>
    public void GiveVote(NodeId candidate)
    {
        Vote = candidate;
        RestartElectionTimer();
    }

    private static int DrawTimeout(int ticks, ElectionJitter jitter) => ticks + Math.Clamp(jitter(ticks), 0, ticks - 1);

    private void Enter(Term term)
    {
        Invariant.Holds(term >= Term, "terms never go back");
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
