namespace Walrus.Cluster;

/// <summary>What the records of one partition of an internal topic come to. Pure, for one caller at a time.</summary>
public interface IPartitionState
{
    /// <summary>True when it began with the partition's first record, or has taken a whole snapshot since. Before, something may be missing.</summary>
    bool IsWhole { get; }

    /// <summary>Whether it detects a snapshot with a missing record. If not, the last record is written after the rest is stored.</summary>
    bool DetectsSnapshotGaps => false;

    /// <summary>
    /// Takes the next record, which lies in <paramref name="segment"/>. False when this build does not understand it: then nothing may be served by this state.
    /// </summary>
    bool TryApply(SegmentNumber segment, ReadOnlyMemory<byte> record);

    /// <summary>Forgets what belongs to topics that are gone.</summary>
    void ForgetGone(ClusterMetadata metadata);

    /// <summary>Records that stand for everything before them once all of them are stored, to be the first of <paramref name="segment"/>.</summary>
    /// <param name="segment">The segment that the owner writes.</param>
    /// <param name="number">Another one for each snapshot of this life of the node.</param>
    IEnumerable<byte[]> Snapshot(SegmentNumber segment, long number);

    /// <summary>No owner will serve this handed-on state. Ends the requests that wait in it.</summary>
    void Abandon()
    {
    }
}

/// <summary>Serves by a state while this node may write the partition's open segment.</summary>
/// <typeparam name="TState">The state.</typeparam>
public interface IPartitionOwner<out TState> : IDisposable
    where TState : class, IPartitionState
{
    /// <summary>
    /// True when what it remembers may not be so, because it is unknown what became of a record: the log has to be read again, even for the same segment.
    /// </summary>
    bool IsBroken { get; }

    /// <summary>
    /// What it remembers, for the owner of the next segment, if that is this node and every record up to <paramref name="end"/> is its own and acknowledged. It
    /// serves nothing from then on. Null when the log has to be read.
    /// </summary>
    TState? TryHandOn(Offset end);

    /// <summary>Forgets what has not been used for a while. Now and then.</summary>
    void Sweep();
}
