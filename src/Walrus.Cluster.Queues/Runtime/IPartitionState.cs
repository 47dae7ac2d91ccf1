using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>Coordinator state, rebuilt by replaying one partition of an internal topic. No I/O; not thread-safe.</summary>
public interface IPartitionState
{
    /// <summary>True if the state is complete: replay started at the partition's first record or included a full snapshot.</summary>
    bool IsWhole { get; }

    /// <summary>
    /// True if replay can detect that a record is missing from a snapshot. If false, the writer stores the snapshot's last record only
    /// after all the others, so that a snapshot with a gap never looks complete.
    /// </summary>
    bool DetectsSnapshotGaps => false;

    /// <summary>Applies the next record. Returns false if this build cannot decode it; the state must then not be used.</summary>
    bool TryApply(SegmentNumber segment, ReadOnlyMemory<byte> record);

    /// <summary>Removes the state of deleted topics.</summary>
    void RemoveDeletedTopics(ClusterMetadata metadata);

    /// <summary>
    /// Serializes the state as a snapshot, to be written at the start of <paramref name="segment"/>. Once all its records are stored,
    /// earlier records are obsolete. <paramref name="number"/> identifies the snapshot, and is unique until this node restarts.
    /// </summary>
    IEnumerable<byte[]> Snapshot(SegmentNumber segment, long number);

    /// <summary>
    /// Fails the requests that still wait in this state object. Called when the state was taken from a stopped coordinator and no new
    /// coordinator will use it.
    /// </summary>
    void Abandon()
    {
    }
}

/// <summary>
/// Serves the consumer groups or cursors whose state is stored in one partition of an internal topic, like Kafka's group coordinator. It
/// runs on the node that leads the segment currently being written in that partition, and keeps the state in memory.
/// </summary>
public interface ICoordinator<out TState> : IDisposable
    where TState : class, IPartitionState
{
    /// <summary>True if a write had an unknown outcome, so that the state must be reloaded from the log.</summary>
    bool IsBroken { get; }

    /// <summary>
    /// Stops the coordinator and returns its state, so that this node's coordinator of the next segment need not reload it from the log.
    /// Returns null, which forces a reload, unless every write up to the offset <paramref name="end"/> has been acknowledged.
    /// </summary>
    TState? TryTransferState(Offset end);

    /// <summary>Evicts idle state. Called periodically.</summary>
    void Sweep();
}
