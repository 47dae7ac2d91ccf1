using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>Deletes a topic with its entries, cursors and segments. Always flushed. Its name is free at once; its ids are never given again.</summary>
internal sealed class DeleteTopicCommand(TopicName name, EngineContext context) : JournalCommand<bool>
{
    private Topic? _deleted;

    /// <inheritdoc/>
    public override bool FreesSpace => true;

    /// <inheritdoc/>
    protected override bool Outcome => _deleted is not null;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (context.Catalog.Find(name) is not { } topic)
        {
            return true;
        }

        if (!TryAppend(writer, RecordKind.TopicDeleted, default, new TopicDeletedBody(name, topic.Partitions[0].Id)))
        {
            return false;
        }

        // Now, not when it is durable: an append that comes behind this record would be one of a partition that does not exist. The partitions first: a caller
        // that no longer finds the name finds every use of the old topic refused as well.
        foreach (PartitionLog log in topic.Partitions)
        {
            log.Index.MarkDeleted();
        }

        context.Catalog.Remove(topic);
        _deleted = topic;
        return true;
    }

    /// <inheritdoc/>
    protected override void AfterCommit()
    {
        foreach (PartitionLog log in _deleted!.Partitions)
        {
            log.Index.DropAll(new TopicDeletedException(name));
        }

        context.Catalog.Forget(_deleted);
        context.Catalog.ReturnCheckpointRoom(CheckpointSize.Of(_deleted));
        context.AfterHistoryChanged?.Invoke();
        context.Events.Watched?.Raise(new EngineEvent.TopicDeleted(name));
    }
}
