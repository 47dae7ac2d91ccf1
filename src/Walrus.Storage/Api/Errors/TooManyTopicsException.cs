namespace Walrus.Storage;

/// <summary>
/// A topic, cursor or segment cannot be added because a metadata limit is reached. Delete topics or cursors, or use larger journal files.
/// </summary>
public sealed class TooManyTopicsException(TopicName topic)
    : StorageException(
        $"Cannot add metadata for topic '{topic}': the store's metadata checkpoint is full, or the partition has too many cursors. Delete "
            + $"topics or cursors, or use larger journal files.")
{
    /// <summary>The rejected topic.</summary>
    public TopicName Topic { get; } = topic;
}
