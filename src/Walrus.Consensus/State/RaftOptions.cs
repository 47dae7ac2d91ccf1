namespace Walrus.Consensus;

/// <summary>Options of a <see cref="RaftNode"/>, validated on construction. Times are in ticks, whose length the host chooses.</summary>
public sealed record RaftOptions
{
    /// <summary>Minimum election timeout in ticks.</summary>
    public const int ElectionTicksMin = 3;

    /// <summary>Maximum election timeout in ticks.</summary>
    public const int ElectionTicksMax = 1_000;

    /// <summary>Default Raft heartbeat interval in ticks. Must be shorter than the election timeout.</summary>
    public const int HeartbeatTicksDefault = 1;

    /// <summary>Default payload limit of an AppendEntries message.</summary>
    public const int AppendBytesDefault = 256 * 1024;

    /// <summary>Maximum payload of an AppendEntries message, unless a single entry is larger.</summary>
    public const int AppendBytesMax = 4 * 1024 * 1024;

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

    /// <summary>This node's member ID.</summary>
    public required NodeId Id { get; init; }

    /// <summary>
    /// False for a node that may have lost votes or acknowledged entries. It replicates and applies the log, but does not vote, campaign or
    /// count in any quorum until it rejoins as a new member with an empty store.
    /// </summary>
    public bool MayVote { get; init; } = true;

    /// <summary>The minimum election timeout, in ticks.</summary>
    public int ElectionTicks { get; init; } = RaftLimits.ElectionTicksDefault;

    /// <summary>The heartbeat interval, in ticks. Must be less than <see cref="ElectionTicks"/>.</summary>
    public int HeartbeatTicks { get; init; } = HeartbeatTicksDefault;

    /// <summary>The maximum entry bytes per append message. A larger entry is sent alone.</summary>
    public int AppendBytes { get; init; } = AppendBytesDefault;

    /// <summary>The maximum number of in-flight append messages per follower.</summary>
    public int AppendsInFlight { get; init; } = AppendsInFlightDefault;

    /// <summary>The maximum in-flight entry bytes per follower.</summary>
    public int AppendBytesInFlight { get; init; } = AppendBytesInFlightDefault;

    /// <summary>The maximum bytes of uncommitted proposals on the leader.</summary>
    public int UncommittedBytes { get; init; } = UncommittedBytesDefault;

    /// <summary>The maximum bytes of committed entries per <see cref="Ready"/>.</summary>
    public int ApplyBytes { get; init; } = ApplyBytesDefault;

    /// <summary>The snapshot chunk size in bytes.</summary>
    public int SnapshotChunkBytes { get; init; } = SnapshotChunkBytesDefault;

    /// <summary>Selects the commands that older builds must not skip. They are appended as <see cref="EntryKind.Barrier"/>.</summary>
    public Func<ReadOnlyMemory<byte>, bool> IsBarrier { get; init; } = static _ => false;

    internal void Check()
    {
        Check(Id.Value > 0, nameof(Id), "positive");
        Check(
            ElectionTicks is >= ElectionTicksMin and <= ElectionTicksMax,
            nameof(ElectionTicks),
            $"{ElectionTicksMin} to {ElectionTicksMax}");
        Check(HeartbeatTicks > 0 && HeartbeatTicks < ElectionTicks, nameof(HeartbeatTicks), "positive and less than ElectionTicks");
        Check(AppendBytes is > 0 and <= AppendBytesMax, nameof(AppendBytes), $"1 to {AppendBytesMax}");
        Check(AppendsInFlight is > 0 and <= AppendsInFlightMax, nameof(AppendsInFlight), $"1 to {AppendsInFlightMax}");
        Check(AppendBytesInFlight > 0, nameof(AppendBytesInFlight), "positive");
        Check(UncommittedBytes > 0, nameof(UncommittedBytes), "positive");
        Check(ApplyBytes > 0, nameof(ApplyBytes), "positive");
        Check(
            SnapshotChunkBytes is > 0 and <= MessageRules.SnapshotChunkBytesMax,
            nameof(SnapshotChunkBytes),
            $"1 to {MessageRules.SnapshotChunkBytesMax}");
    }

    private static void Check(bool isSound, string name, string range)
    {
        if (!isSound)
        {
            throw new ArgumentException($"{name} must be {range}.", name);
        }
    }
}
