namespace Walrus.Cluster.Queues;

/// <summary>What a queue remembers of its reads of the topic. All of it can be read again. Not thread-safe.</summary>
internal sealed class QueueCaches(CursorCoordinator owner, QueueKey key)
{
    public QueueEntries Entries { get; } = new(owner, key);

    /// <summary>An ordered queue delivers behind its scan, and must not evict the scan's read.</summary>
    public QueueEntries Rereads { get; } = new(owner, key, QueueRpcRequest.GroupAnswerBytes / 8);

    public IdlePartitions Idle { get; } = new(owner.Context, key.Topic);

    /// <summary>Drops the partition's cached records.</summary>
    public void Forget(PartitionNumber partition)
    {
        Entries.Forget(partition);
        Rereads.Forget(partition);
    }

    public void Clear()
    {
        Entries.Clear();
        Rereads.Clear();
        Idle.Clear();
    }
}
