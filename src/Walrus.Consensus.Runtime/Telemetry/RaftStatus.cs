using System.Collections.Immutable;

namespace Walrus.Consensus.Runtime;

/// <summary>An immutable view of a Raft node's state.</summary>
/// <param name="Id">This member.</param>
/// <param name="Role">The current role.</param>
/// <param name="Leader">The last known leader.</param>
/// <param name="Term">The current term.</param>
/// <param name="Last">The last log position.</param>
/// <param name="Committed">The commit index.</param>
/// <param name="Applied">The last applied index.</param>
/// <param name="Members">The current membership.</param>
/// <param name="Followers">Replication progress per member. Empty unless this node is the leader.</param>
/// <param name="Loss">The data loss that bars this node from voting, or null.</param>
public sealed record RaftStatus(
    NodeId Id,
    Role Role,
    NodeId Leader,
    Term Term,
    LogPosition Last,
    LogIndex Committed,
    LogIndex Applied,
    MemberSet Members,
    ImmutableArray<FollowerStatus> Followers,
    string? Loss)
{
    /// <summary>
    /// True if this node has the leader role. Another leader may already have been elected: only a successful read barrier or proposal
    /// proves leadership.
    /// </summary>
    public bool IsLeader => Role == Role.Leader;
}

/// <summary>
/// A member's replication progress as seen by the leader. <paramref name="Matched"/> is the last index known to be durable on that member.
/// </summary>
public readonly record struct FollowerStatus(NodeId Id, ProgressState State, LogIndex Matched);
