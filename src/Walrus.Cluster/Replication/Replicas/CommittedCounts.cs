using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Counts, by topic, the offsets that were committed under this node's leadership. Unlike a sum of log end offsets, a count does not change
/// when a partition moves. It is derived from the high watermarks, so appends do no extra work. Thread-safe.
/// </summary>
internal sealed class CommittedCounts
{
    private readonly Lock _gate = new();
    private readonly HashSet<SegmentLeader> _leaders = [];
    private readonly Dictionary<TopicId, long> _ended = [];

    public void Begin(SegmentLeader leader)
    {
        lock (_gate)
        {
            _ = _leaders.Add(leader);
        }
    }

    public void End(SegmentLeader leader, ClusterMetadata state)
    {
        lock (_gate)
        {
            _ = _leaders.Remove(leader);
            Add(_ended, leader);
            if (_ended.Count > 2 * state.Topics.Count)
            {
                _ended.Keys.Except(state.Topics.Keys).ToList().ForEach(deleted => _ended.Remove(deleted));
            }
        }
    }

    public Dictionary<TopicId, long> Snapshot()
    {
        lock (_gate)
        {
            Dictionary<TopicId, long> counts = new(_ended);
            foreach (SegmentLeader leader in _leaders)
            {
                Add(counts, leader);
            }

            return counts;
        }
    }

    private static void Add(Dictionary<TopicId, long> counts, SegmentLeader leader)
    {
        TopicId topic = leader.Lease.Partition.Topic;
        counts[topic] = counts.GetValueOrDefault(topic) + (leader.Committed - leader.Lease.Base);
    }
}
