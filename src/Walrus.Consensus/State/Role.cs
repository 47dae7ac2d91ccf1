namespace Walrus.Consensus;

/// <summary>A node's Raft role. The membership, not the role, distinguishes voters from learners.</summary>
public enum Role
{
    /// <summary>Waits for a leader's messages.</summary>
    Follower = 0,

    /// <summary>Runs a pre-vote before incrementing the term (Raft thesis 9.6).</summary>
    PreCandidate = 1,

    /// <summary>Requests votes.</summary>
    Candidate = 2,

    /// <summary>The leader of the current term.</summary>
    Leader = 3,
}
