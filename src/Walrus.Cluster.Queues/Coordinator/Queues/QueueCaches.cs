namespace Walrus.Cluster.Queues;

/// <summary>What a queue remembers of its reads of the topic. All of it can be read again. Not thread-safe.</summary>
internal sealed class QueueCaches(CursorCoordinator owner, TopicId topic)
{
    public QueueEntries Entries { get; } = new(owner, topic);

    /// <summary>An ordered queue delivers behind its scan, and must not evict the scan's read.</summary>
    public QueueEntries Rereads { get; } = new(owner, topic, QueueRpcRequest.GroupAnswerBytes / 8);

    public IdlePartitions Idle { get; } = new(owner.Context, topic);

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
