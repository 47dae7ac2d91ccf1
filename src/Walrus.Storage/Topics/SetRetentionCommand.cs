using Walrus.Storage.Format;
using Walrus.Storage.Journal;

namespace Walrus.Storage.Topics;

/// <summary>Durably changes a topic's retention policy.</summary>
internal sealed class SetRetentionCommand(Topic topic, RetentionPolicy retention, EngineContext context) : JournalCommand<bool>
{
    /// <inheritdoc/>
    public override bool FreesSpace => true;

    /// <inheritdoc/>
    protected override bool Outcome => true;

    /// <inheritdoc/>
    public override bool TryWrite(JournalWriter writer)
    {
        if (!ReferenceEquals(context.Catalog.Find(topic.Name), topic))
        {
            return Reject(new TopicDeletedException(topic.Name));
        }

        if (TryAppend(writer, RecordKind.TopicConfigured, default, new TopicConfiguredBody(topic.Partitions[0].Id, retention)))
        {
            topic.Retention = retention;
        }

        return IsWritten;
    }

    /// <inheritdoc/>
    protected override void AfterCommit() => context.AfterRetentionSet?.Invoke();
}
