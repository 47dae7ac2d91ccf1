namespace Walrus.Consensus;

/// <summary>
/// A Raft message. <paramref name="Term"/> is the sender's term, or its next term in a pre-vote. <see cref="RaftNode.Step"/> validates
/// inbound messages.
/// </summary>
public closed record Message(NodeId From, NodeId To, Term Term);

/// <summary>
/// RequestVote (Raft paper, section 5.2) or PreVote (Raft thesis 9.6). <paramref name="Last"/> is the candidate's last log position.
/// <paramref name="IsTransfer"/> marks a leadership transfer, which voters honour even while the leader is alive (Raft thesis 4.2.3).
/// </summary>
public sealed record VoteRequest(NodeId From, NodeId To, Term Term, LogPosition Last, bool IsPreVote, bool IsTransfer)
    : Message(From, To, Term);

/// <summary>
/// The response to a <see cref="VoteRequest"/>. <paramref name="Term"/> is the requested term if the vote is granted, and the voter's term
/// otherwise.
/// </summary>
public sealed record VoteReply(NodeId From, NodeId To, Term Term, bool IsPreVote, bool IsGranted) : Message(From, To, Term);

/// <summary>
/// AppendEntries (Raft paper, section 5.3). <paramref name="Previous"/> is the position before the first entry. <paramref name="Entries"/>
/// is empty in a probe or a commit index update.
/// </summary>
public sealed record AppendRequest(
    NodeId From, NodeId To, Term Term, LogPosition Previous, IReadOnlyList<LogEntry> Entries, LogIndex Committed)
    : Message(From, To, Term);

/// <summary>
/// The response to an <see cref="AppendRequest"/>. On success, <paramref name="Index"/> is the follower's durable match index. On
/// rejection, it is the index that did not match, and <paramref name="Hint"/> is the last position that could match.
/// </summary>
/// <remarks>
/// A rejection with index 0 comes from a node in a newer term, or from a node that may not vote. A node that may not vote uses
/// <paramref name="Hint"/> to report how far it has received the log.
/// </remarks>
public sealed record AppendReply(NodeId From, NodeId To, Term Term, LogIndex Index, bool IsRejected, LogPosition Hint)
    : Message(From, To, Term);

/// <summary>
/// Maintains leadership and confirms it for the ReadIndex round <paramref name="Round"/> (Raft thesis 6.4). <paramref name="Committed"/>
/// never exceeds the receiver's match index.
/// </summary>
public sealed record Heartbeat(NodeId From, NodeId To, Term Term, LogIndex Committed, long Round) : Message(From, To, Term);

/// <summary>
/// The response to a <see cref="Heartbeat"/>. Echoes <paramref name="Round"/>, or returns 0 from a node that may not vote.
/// </summary>
public sealed record HeartbeatReply(NodeId From, NodeId To, Term Term, long Round) : Message(From, To, Term);

/// <summary>
/// One chunk of InstallSnapshot (Raft paper, section 7). <paramref name="Position"/> is the byte offset of <paramref name="Data"/> within
/// the snapshot.
/// </summary>
public sealed record SnapshotChunk(NodeId From, NodeId To, Term Term, Snapshot Snapshot, long Position, ReadOnlyMemory<byte> Data)
    : Message(From, To, Term);

/// <summary>
/// Reports the byte offset of the next expected snapshot chunk. A completed install is acknowledged with an <see cref="AppendReply"/>
/// instead.
/// </summary>
public sealed record SnapshotReply(NodeId From, NodeId To, Term Term, LogPosition Snapshot, long Next) : Message(From, To, Term);

/// <summary>Makes the target of a leadership transfer start an election immediately (Raft thesis 3.10).</summary>
public sealed record TimeoutNow(NodeId From, NodeId To, Term Term) : Message(From, To, Term);
