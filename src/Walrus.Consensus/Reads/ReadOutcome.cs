namespace Walrus.Consensus;

/// <summary>The immediate result of a ReadIndex request.</summary>
public enum ReadOutcome
{
    /// <summary>Accepted. The result appears in a later <see cref="Ready"/>.</summary>
    Asked = 0,

    /// <summary>This node is not the leader.</summary>
    NotLeader = 1,

    /// <summary><see cref="RaftNode.ReadsPendingMax"/> reads are already pending.</summary>
    Busy = 2,
}
