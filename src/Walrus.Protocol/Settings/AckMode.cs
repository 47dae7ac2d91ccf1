namespace Walrus.Protocol;

/// <summary>When an append is acknowledged. The numeric values match those stored in the cluster metadata.</summary>
public enum AckMode
{
    /// <summary>Acknowledge once the leader accepts the entry. A leader failure can lose it.</summary>
    None = 0,

    /// <summary>Acknowledge once the leader has stored the entry according to its fsync policy.</summary>
    Leader = 1,

    /// <summary>Acknowledge once a majority of replicas has stored the entry.</summary>
    Quorum = 2,
}
