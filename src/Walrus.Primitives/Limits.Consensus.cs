namespace Walrus;

/// <content>Walrus.Consensus: the Raft core, which measures time in ticks.</content>
public static partial class Limits
{
    /// <summary>Maximum Raft term and log index. Leaves headroom against overflow.</summary>
    public const long LogPositionMax = 1L << 60;

    /// <summary>Default Raft election timeout in ticks. The actual timeout is random, between this value and twice this value.</summary>
    public const int ElectionTicksDefault = 10;

    /// <summary>Minimum election timeout in ticks.</summary>
    public const int ElectionTicksMin = 3;

    /// <summary>Maximum election timeout in ticks.</summary>
    public const int ElectionTicksMax = 1_000;

    /// <summary>Default Raft heartbeat interval in ticks. Must be shorter than the election timeout.</summary>
    public const int HeartbeatTicksDefault = 1;

    /// <summary>Maximum voters in a Raft group.</summary>
    public const int VotersMax = 7;

    /// <summary>Maximum members of a Raft group, including learners.</summary>
    public const int MembersMax = 256;

    /// <summary>Maximum number of log entries by which a learner may lag and still be promoted to voter (Raft thesis 4.2.1).</summary>
    public const int PromotionLagEntriesMax = 1_000;

    /// <summary>Maximum size of a Raft proposal.</summary>
    public const int ProposalBytesMax = 1024 * 1024;

    /// <summary>Overhead charged per log entry, so that empty entries count toward byte limits.</summary>
    public const int LogEntryOverheadBytes = 32;

    /// <summary>Default payload limit of an AppendEntries message.</summary>
    public const int AppendBytesDefault = 256 * 1024;

    /// <summary>Maximum payload of an AppendEntries message, unless a single entry is larger.</summary>
    public const int AppendBytesMax = 4 * 1024 * 1024;

    /// <summary>Maximum entries per AppendEntries message.</summary>
    public const int AppendEntriesMax = 4_096;

    /// <summary>Default limit on AppendEntries messages in flight per follower.</summary>
    public const int AppendsInFlightDefault = 64;

    /// <summary>Maximum AppendEntries messages in flight per follower.</summary>
    public const int AppendsInFlightMax = 1_024;

    /// <summary>Default limit on bytes in flight per follower.</summary>
    public const int AppendBytesInFlightDefault = 4 * 1024 * 1024;

    /// <summary>Default limit on a leader's uncommitted bytes. Further proposals are rejected as busy.</summary>
    public const int UncommittedBytesDefault = 16 * 1024 * 1024;

    /// <summary>Default limit on committed bytes applied in one step, so that a lagging node stays responsive.</summary>
    public const int ApplyBytesDefault = 4 * 1024 * 1024;

    /// <summary>Default snapshot chunk size. One chunk is in flight per follower.</summary>
    public const int SnapshotChunkBytesDefault = 256 * 1024;

    /// <summary>Maximum snapshot chunk size.</summary>
    public const int SnapshotChunkBytesMax = 4 * 1024 * 1024;

    /// <summary>Maximum snapshot size.</summary>
    public const long SnapshotBytesMax = 1L << 30;

    /// <summary>Maximum size of an encoded Raft message. Larger messages are rejected before parsing.</summary>
    public const int MessageBytesMax = 8 * 1024 * 1024;

    /// <summary>Maximum pending linearizable reads. Further reads are rejected as busy.</summary>
    public const int ReadsPendingMax = 4_096;
}
