using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>The segment leaders that have a timeout running. The replication timer does not visit the others. Thread-safe.</summary>
internal sealed class ActiveLeaders
{
    private readonly ConcurrentQueue<SegmentLeader> _leaders = new();
    private readonly Lock _gate = new();
    private readonly SortedSet<NodeId> _disconnected = [];
    private long _visits;

    /// <summary>The number of times that a leader's timeouts were checked.</summary>
    public long Visits => Volatile.Read(ref _visits);

    /// <summary>Schedules one call of <see cref="SegmentLeader.Tick"/>. The leader ensures that it is scheduled only once.</summary>
    public void Add(SegmentLeader leader) => _leaders.Enqueue(leader);

    /// <summary>Records that some leader has suspended replication to a follower.</summary>
    public void AddDisconnected(NodeId follower)
    {
        lock (_gate)
        {
            _ = _disconnected.Add(follower);
        }
    }

    /// <summary>
    /// Removes the followers that have reconnected from the set of disconnected followers. Returns true if there were any.
    /// </summary>
    public bool TakeReconnected(Func<NodeId, bool> isConnected)
    {
        lock (_gate)
        {
            return _disconnected.Count > 0 && _disconnected.RemoveWhere(follower => isConnected(follower)) > 0;
        }
    }

    /// <summary>
    /// Handles the timeouts of the scheduled leaders. Returns true if any still has a backoff or response timeout running for a follower.
    /// Not safe for concurrent calls.
    /// </summary>
    public bool Tick()
    {
        bool isSoon = false;
        for (int left = _leaders.Count; left > 0 && _leaders.TryDequeue(out SegmentLeader? leader); left--)
        {
            Volatile.Write(ref _visits, _visits + 1);
            isSoon |= leader.Tick();
        }

        return isSoon;
    }
}
