namespace Walrus.Consensus;

/// <summary>The leader's replication mode for one follower.</summary>
public enum ProgressState
{
    /// <summary>The leader searches for the match index, one message at a time.</summary>
    Probe = 0,

    /// <summary>The leader pipelines appends within the send window.</summary>
    Replicate = 1,

    /// <summary>The leader sends a snapshot, because the needed entries are compacted.</summary>
    Snapshot = 2,
}
