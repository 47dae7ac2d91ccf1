using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Temporarily retains replicas that the metadata does not assign to this node yet, during a reassignment. Replicas found at startup get
/// the same grace period, because their reassignment may still commit.
/// </summary>
internal sealed class UnassignedReplicas(ReplicaCatalog catalog, TimeProvider time)
{
    /// <summary>
    /// When this node was last asked to copy each segment from another node. The new replica is protected from deletion for a grace period
    /// after that time, because the metadata does not assign it to this node yet.
    /// </summary>
    private readonly ConcurrentDictionary<SegmentId, long> _requestedAt = new();
    private long _startedAt;
    private volatile bool _isStartupGraceOver;

    /// <summary>Starts the grace period of the replicas that were loaded from disk.</summary>
    public void Start() => _startedAt = time.GetTimestamp();

    /// <inheritdoc cref="ISegmentReplicas.KeepDuringCopy"/>
    public void KeepDuringCopy(SegmentId segment) => _requestedAt[segment] = time.GetTimestamp();

    public bool IsCopyRequested(SegmentId segment) => _requestedAt.ContainsKey(segment);

    public bool IsRetained(LocalReplica copy) => _requestedAt.ContainsKey(copy.Id) || (copy.WasLoaded && !_isStartupGraceOver);

    /// <summary>Deletes unassigned replicas whose grace period has expired. Called periodically.</summary>
    public void DeleteExpired(RunningHost running)
    {
        if (!_isStartupGraceOver && time.GetElapsedTime(_startedAt) >= ClusterTimeouts.CopyKeptMax)
        {
            _isStartupGraceOver = true;
            foreach (LocalReplica copy in running.Copies.All.ToArray())
            {
                DeleteUnlessNeeded(running, copy);
            }
        }

        foreach (KeyValuePair<SegmentId, long> asked in _requestedAt)
        {
            // TryRemove compares the timestamp too, so it fails if a concurrent copy request has just extended the grace period.
            if (time.GetElapsedTime(asked.Value) >= ClusterTimeouts.CopyKeptMax
                && _requestedAt.TryRemove(asked)
                && running.Copies.Find(asked.Key) is { } copy)
            {
                DeleteUnlessNeeded(running, copy);
            }
        }
    }

    /// <summary>
    /// Deletes the local replica that a cancelled compaction pass wrote. <paramref name="slot"/> is the empty segment that was reserved for
    /// the pass's output. The replica is kept if the metadata shows that no pass has used the slot yet. A restarted node replays old
    /// metadata, so the replica may belong to a pass that appears later.
    /// </summary>
    public static void DeleteAbortedOutput(RunningHost running, SegmentId slot, PartitionMetadata partition)
    {
        if (running.Copies.Find(slot) is { } copy && partition.FindStored(slot.Number) is { IsSlot: true } empty
            && !partition.IsUnused(empty))
        {
            running.Copies.Delete(copy, "its compaction pass was cancelled");
        }
    }

    /// <summary>Deletes a sealed replica that is neither assigned to this node nor in its grace period.</summary>
    private void DeleteUnlessNeeded(RunningHost running, LocalReplica copy)
    {
        if (IsRetained(copy) || catalog.Metadata.FindPartition(copy.Id.Partition) is not { } partition)
        {
            return;
        }

        SegmentMetadata? known = partition.FindStored(copy.Id.Number);
        if (known is { IsSlot: true })
        {
            DeleteAbortedOutput(running, copy.Id, partition);
        }
        else if (copy.Id.Number.Value < partition.First.Number.Value
            || (known?.IsSealed == true && !known.Replicas.Contains(catalog.Own.Node)))
        {
            running.Copies.Delete(copy, "the metadata does not assign this replica to this node");
        }
    }
}
