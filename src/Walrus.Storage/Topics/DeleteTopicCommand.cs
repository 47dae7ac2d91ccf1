using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>Durably deletes a topic. The name can be reused immediately, but partition ids are never reused.</summary>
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

        // Mark the partitions as deleted before the flush, so that no append can follow the delete record. Do so before removing the
        // topic's name, so that a caller that no longer finds the topic cannot use it either.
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
        context.Catalog.ReleaseCheckpointSpace(CheckpointSize.Of(_deleted));
        context.AfterHistoryChanged?.Invoke();
        context.Events.Watched?.Raise(new EngineEvent.TopicDeleted(name));
    }
}
