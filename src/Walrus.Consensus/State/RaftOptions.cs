namespace Walrus.Consensus;

/// <summary>Options of a <see cref="RaftNode"/>, validated on construction. Times are in ticks, whose length the host chooses.</summary>
public sealed record RaftOptions
{
    /// <summary>This node's member ID.</summary>
    public required NodeId Id { get; init; }

    /// <summary>
    /// False for a node that may have lost votes or acknowledged entries. It replicates and applies the log, but does not vote, campaign or
    /// count in any quorum until it rejoins as a new member with an empty store.
    /// </summary>
    public bool MayVote { get; init; } = true;

    /// <summary>The minimum election timeout, in ticks.</summary>
    public int ElectionTicks { get; init; } = Limits.ElectionTicksDefault;

    /// <summary>The heartbeat interval, in ticks. Must be less than <see cref="ElectionTicks"/>.</summary>
    public int HeartbeatTicks { get; init; } = Limits.HeartbeatTicksDefault;

    /// <summary>The maximum entry bytes per append message. A larger entry is sent alone.</summary>
    public int AppendBytes { get; init; } = Limits.AppendBytesDefault;

    /// <summary>The maximum number of in-flight append messages per follower.</summary>
    public int AppendsInFlight { get; init; } = Limits.AppendsInFlightDefault;

    /// <summary>The maximum in-flight entry bytes per follower.</summary>
    public int AppendBytesInFlight { get; init; } = Limits.AppendBytesInFlightDefault;

    /// <summary>The maximum bytes of uncommitted proposals on the leader.</summary>
    public int UncommittedBytes { get; init; } = Limits.UncommittedBytesDefault;

    /// <summary>The maximum bytes of committed entries per <see cref="Ready"/>.</summary>
    public int ApplyBytes { get; init; } = Limits.ApplyBytesDefault;

    /// <summary>The snapshot chunk size in bytes.</summary>
    public int SnapshotChunkBytes { get; init; } = Limits.SnapshotChunkBytesDefault;

    /// <summary>Selects the commands that older builds must not skip. They are appended as <see cref="EntryKind.Barrier"/>.</summary>
    public Func<ReadOnlyMemory<byte>, bool> IsBarrier { get; init; } = static _ => false;

    internal void Check()
    {
        Check(Id.Value > 0, nameof(Id), "positive");
        Check(
            ElectionTicks is >= Limits.ElectionTicksMin and <= Limits.ElectionTicksMax,
            nameof(ElectionTicks),
            $"{Limits.ElectionTicksMin} to {Limits.ElectionTicksMax}");
        Check(HeartbeatTicks > 0 && HeartbeatTicks < ElectionTicks, nameof(HeartbeatTicks), "positive and less than ElectionTicks");
        Check(AppendBytes is > 0 and <= Limits.AppendBytesMax, nameof(AppendBytes), $"1 to {Limits.AppendBytesMax}");
        Check(AppendsInFlight is > 0 and <= Limits.AppendsInFlightMax, nameof(AppendsInFlight), $"1 to {Limits.AppendsInFlightMax}");
        Check(AppendBytesInFlight > 0, nameof(AppendBytesInFlight), "positive");
        Check(UncommittedBytes > 0, nameof(UncommittedBytes), "positive");
        Check(ApplyBytes > 0, nameof(ApplyBytes), "positive");
        Check(
            SnapshotChunkBytes is > 0 and <= Limits.SnapshotChunkBytesMax,
            nameof(SnapshotChunkBytes),
            $"1 to {Limits.SnapshotChunkBytesMax}");
    }

    private static void Check(bool isSound, string name, string range)
    {
        if (!isSound)
        {
            throw new ArgumentException($"{name} must be {range}.", name);
        }
    }
}
