using System.Collections.Concurrent;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>
/// Temporarily retains replicas that the metadata does not assign to this node yet, during a reassignment. Replicas found at startup get
/// the same grace period, because their reassignment may still commit.
/// </content>
public sealed partial class SegmentHost
{
    /// <summary>
    /// When this node was last asked to copy each segment from another node. The new replica is protected from deletion for a grace period
    /// after that time, because the metadata does not assign it to this node yet.
    /// </summary>
    private readonly ConcurrentDictionary<SegmentId, long> _kept = new();
    private long _startedAt;
    private volatile bool _isFormerLifeOver;

    /// <inheritdoc/>
    public void KeepDuringCopy(SegmentId segment) => _kept[segment] = _options.Time.GetTimestamp();

    /// <inheritdoc/>
    public bool IsPendingOutput(SegmentId segment) =>
        Volatile.Read(ref _known).FindPartition(segment.Partition)?.PendingOutput?.Number == segment.Number;

    /// <inheritdoc/>
    public long BytesOf(SegmentId segment) => FindReplica(segment)?.Log?.Statistics.Bytes ?? 0;

    /// <inheritdoc/>
    public ReplicaStats? Describe(SegmentId segment) => FindReplica(segment) is { Log: { } log, IsOutOfService: false } copy
        ? new ReplicaStats(copy.End, log.Statistics.Entries, log.Statistics.Bytes, copy.Times)
        : null;

    /// <inheritdoc/>
    public ReplicaAges? AgesOf(SegmentId segment, long bytesKept)
    {
        if (FindReplica(segment) is not { Log: { } log, IsOutOfService: false } copy || copy.End < copy.SealedEnd)
        {
            return null;
        }

        Offset end = copy.Committed;
        return new ReplicaAges(end, log.Statistics.Bytes, Offset.Min(log.FindWithin(bytesKept), end), [.. log.AgesOf(log.Start, end)]);
    }

    /// <summary>
    /// Creates an empty replica, so that a failover can copy the segment to this node as an additional replica. Returns null unless the
    /// segment is being sealed and this node is not one of its replicas.
    /// </summary>
    private LocalReplica? MakeSpare(SegmentId segment)
    {
        if (Volatile.Read(ref _running) is not { } running || !IncludesThisIncarnation(Volatile.Read(ref _known))
            || FindSegment(segment) is not { Status: SegmentStatus.Sealing } sealing || sealing.Replicas.Contains(_own.Node))
        {
            return null;
        }

        KeepDuringCopy(segment); // Registers the replica for later cleanup, in case the segment is sealed concurrently without it.
        return running.Copies.Make(segment, sealing.Base, static _ => { });
    }

    private bool IsKept(LocalReplica copy) => _kept.ContainsKey(copy.Id) || (copy.WasLoaded && !_isFormerLifeOver);

    /// <summary>Deletes unassigned replicas whose grace period has expired. Called periodically.</summary>
    private void ExpireRetainedReplicas(Running running)
    {
        if (!_isFormerLifeOver && _options.Time.GetElapsedTime(_startedAt) >= Limits.CopyKeptMax)
        {
            _isFormerLifeOver = true;
            foreach (LocalReplica copy in running.Copies.All.ToArray())
            {
                DeleteUnlessNeeded(running, copy);
            }
        }

        foreach (KeyValuePair<SegmentId, long> asked in _kept)
        {
            // TryRemove compares the timestamp too, so it fails if a concurrent copy request has just extended the grace period.
            if (_options.Time.GetElapsedTime(asked.Value) >= Limits.CopyKeptMax
                && _kept.TryRemove(asked)
                && running.Copies.Find(asked.Key) is { } copy)
            {
                DeleteUnlessNeeded(running, copy);
            }
        }
    }

    /// <summary>Deletes a sealed replica that is neither assigned to this node nor in its grace period.</summary>
    private void DeleteUnlessNeeded(Running running, LocalReplica copy)
    {
        if (IsKept(copy) || Volatile.Read(ref _known).FindPartition(copy.Id.Partition) is not { } partition)
        {
            return;
        }

        SegmentMetadata? known = partition.FindStored(copy.Id.Number);
        if (known is { IsSlot: true })
        {
            DeleteAbortedOutput(running, copy.Id, partition);
        }
        else if (copy.Id.Number.Value < partition.First.Number.Value || (known?.IsSealed == true && !known.Replicas.Contains(_own.Node)))
        {
            running.Copies.Delete(copy, "the metadata does not assign this replica to this node");
        }
    }
}
