namespace Walrus.Consensus;

/// <summary>The result of requesting a leadership transfer.</summary>
public enum TransferOutcome
{
    /// <summary>The transfer has started. It completes or aborts within an election timeout.</summary>
    Begun = 0,

    /// <summary>This node is not the leader.</summary>
    NotLeader = 1,

    /// <summary>The target is this node or is not a voter.</summary>
    Invalid = 2,
}
