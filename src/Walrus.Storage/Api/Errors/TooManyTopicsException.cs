namespace Walrus.Storage;

/// <summary>
/// A topic, cursor or segment cannot be added because a metadata limit is reached. Delete topics or cursors, or use larger journal files.
/// </summary>
public sealed class TooManyTopicsException(TopicName topic)
    : StorageException(
        $"Cannot add metadata for topic '{topic}': the checkpoint or cursor limit is reached. Delete topics or cursors, "
            + $"or use larger journal files.")
{
    /// <summary>The rejected topic.</summary>
    public TopicName Topic { get; } = topic;
}
