namespace Walrus;

/// <content>Walrus.Consensus.Runtime: the Raft event loop, storage and forwarding.</content>
public static partial class Limits
{
    /// <summary>Default Raft tick interval. Gives an election timeout of 0.5 to 1 s.</summary>
    public static readonly TimeSpan RaftTickDefault = TimeSpan.FromMilliseconds(50);

    /// <summary>Minimum Raft tick interval.</summary>
    public static readonly TimeSpan RaftTickMin = TimeSpan.FromMilliseconds(1);

    /// <summary>Maximum Raft tick interval.</summary>
    public static readonly TimeSpan RaftTickMax = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Maximum Raft ticks that one loop iteration processes. The excess after a process pause is dropped, so that the pause does not
    /// trigger an election before queued heartbeats are handled.
    /// </summary>
    public const int RaftTicksAtOnceMax = 2;

    /// <summary>Maximum queued inbound Raft messages. Further messages are dropped, and Raft resends them.</summary>
    public const int RaftInboxMessagesMax = 4_096;

    /// <summary>Maximum bytes of queued inbound Raft messages.</summary>
    public const long RaftInboxBytesMax = 64L * 1024 * 1024;

    /// <summary>Maximum queued local Raft requests. Further callers wait.</summary>
    public const int RaftRequestsMax = 4_096;

    /// <summary>Maximum messages and requests that one iteration of the Raft loop handles. Their writes share one disk flush.</summary>
    public const int RaftInputsAtOnceMax = 8_192;

    /// <summary>Maximum unapplied proposals. Further proposals are rejected as busy.</summary>
    public const int ProposalsPendingMax = 65_536;

    /// <summary>
    /// How many election timeouts a former leader waits before it reports the outcome of its pending proposals as unknown.
    /// </summary>
    public const int OutcomeElectionTimes = 4;

    /// <summary>Entries applied between two snapshots by default.</summary>
    public const int SnapshotEntriesDefault = 100_000;

    /// <summary>Default bytes applied between snapshots.</summary>
    public const long SnapshotAfterBytesDefault = 64L * 1024 * 1024;

    /// <summary>
    /// Default number of Raft log entries kept below a snapshot's index, so that a slightly lagging follower needs no snapshot transfer.
    /// </summary>
    public const int EntriesKeptDefault = 10_000;

    /// <summary>Size of the in-memory cache of recent Raft entries.</summary>
    public const long RecentEntriesBytesMax = 16L * 1024 * 1024;

    /// <summary>Maximum size of one storage batch of Raft entries.</summary>
    public const int RaftBatchBytesMax = 4 * 1024 * 1024;

    /// <summary>Maximum stored length of the text that explains why a node may not vote in Raft elections, such as a data loss.</summary>
    public const int RaftLossCharsMax = 400;

    /// <summary>Timeout of a proposal or read that is forwarded to the leader.</summary>
    public static readonly TimeSpan ForwardTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Backoff when the leader is unknown or busy. A leader change ends it early.</summary>
    public static readonly TimeSpan ForwardPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Maximum consecutive leader redirects followed without backoff.</summary>
    public const int ForwardHopsMax = 3;

    /// <summary>Maximum result size of a forwarded proposal.</summary>
    public const int ForwardAnswerBytesMax = 1024 * 1024;

    /// <summary>Maximum concurrent forwarded requests on a leader. Further requests are rejected as busy.</summary>
    public const int ForwardsHandledMax = 4_096;

    /// <summary>Maximum bytes of concurrent forwarded requests. A single larger request is allowed.</summary>
    public const long ForwardBytesHandledMax = 64L * 1024 * 1024;
}
