using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>What the parts of one <see cref="ActiveQueue"/> share: its key, its coordinator and its lock.</summary>
internal sealed class QueueContext(CursorCoordinator owner, QueueKey key)
{
    /// <summary>Guards the queue's delivery state and its waiting requests. Never held across an await.</summary>
    public Lock Gate { get; } = new();

    public QueueKey Key => key;

    public CursorCoordinator Owner => owner;

    public CoordinatorContext Node => owner.Context;

    /// <inheritdoc cref="CoordinatorContext.Now"/>
    public TimeSpan Now => owner.Context.Now;

    /// <summary>This node's newest metadata. It can change between two reads, even under the lock.</summary>
    public ClusterMetadata Metadata => owner.Context.View.State;

    public PartitionId IdOf(PartitionNumber partition) => new(key.Topic, partition);

    public TopicMetadata? FindTopic() => Metadata.FindTopic(key.Topic);

    public PartitionMetadata? FindPartition(PartitionNumber partition) => Metadata.FindPartition(IdOf(partition));

    /// <summary>True if the exception only means that the coordinator has stopped.</summary>
    public bool IsShutdown(Exception exception) => exception is OperationCanceledException or ObjectDisposedException && owner.IsOver;

    /// <summary>Stops the coordinator after an unexpected exception, because its memory may no longer match its log.</summary>
    public void Fail(Exception exception)
    {
        owner.Context.Log.GroupDied(key, exception);
        owner.Break("an internal error");
    }
}
