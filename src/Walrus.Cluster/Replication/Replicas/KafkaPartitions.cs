using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// The partitions that Kafka clients have written or read on this node since it started. Their leadership does not rotate. The set needs
/// no replication, because Kafka clients go to a partition's leader. Thread-safe.
/// </summary>
internal sealed class KafkaPartitions
{
    private readonly ConcurrentDictionary<PartitionId, bool> _used = new();

    public void Add(PartitionId partition)
    {
        if (!Contains(partition)) // A lookup takes no lock.
        {
            _used[partition] = true;
        }
    }

    public bool Contains(PartitionId partition) => _used.ContainsKey(partition);

    public void RemoveDeleted(ClusterMetadata state)
    {
        foreach ((PartitionId partition, _) in _used)
        {
            if (state.FindTopic(partition.Topic) is null && partition.Topic < state.NextTopic)
            {
                _ = _used.TryRemove(partition, out _);
            }
        }
    }
}
