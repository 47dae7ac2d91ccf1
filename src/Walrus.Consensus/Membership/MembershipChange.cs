using System.Collections.Immutable;

namespace Walrus.Consensus;

/// <summary>The type of a membership change.</summary>
public enum MembershipChangeKind
{
    /// <summary>A new node starts to receive the log.</summary>
    AddLearner = 0,

    /// <summary>A learner that has caught up becomes a voter.</summary>
    Promote = 1,

    /// <summary>A voter becomes a learner.</summary>
    Demote = 2,

    /// <summary>A voter or learner leaves.</summary>
    Remove = 3,
}

/// <summary>
/// A single-server membership change (Raft thesis 4.1). The old and new majorities always overlap, so joint consensus is not needed.
/// </summary>
public readonly record struct MembershipChange(MembershipChangeKind Kind, NodeId Node)
{
    /// <summary>
    /// Returns the membership after this change. Returns null if the change is invalid for the node's current role, removes the last voter,
    /// or exceeds a limit.
    /// </summary>
    public MemberSet? ApplyTo(MemberSet members)
    {
        ImmutableArray<NodeId> voters = members.Voters;
        ImmutableArray<NodeId> learners = members.Learners;
        bool isVoter = members.IsVoter(Node);
        bool isLearner = members.IsLearner(Node);
        bool isLastVoter = isVoter && voters.Length == 1;
        return (Kind, isVoter, isLearner) switch
        {
            (MembershipChangeKind.AddLearner, false, false) => MemberSet.TryCreate(voters, learners.Add(Node)),
            (MembershipChangeKind.Promote, false, true) => MemberSet.TryCreate(voters.Add(Node), learners.Remove(Node)),
            (MembershipChangeKind.Demote, true, false) when !isLastVoter => MemberSet.TryCreate(voters.Remove(Node), learners.Add(Node)),
            (MembershipChangeKind.Remove, true, false) when !isLastVoter => MemberSet.TryCreate(voters.Remove(Node), learners),
            (MembershipChangeKind.Remove, false, true) => MemberSet.TryCreate(voters, learners.Remove(Node)),
            _ => null,
        };
    }
}
