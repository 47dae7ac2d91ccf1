namespace Walrus.Storage;

/// <summary>
/// The store's checkpoint has no room for another topic, cursor or sealed segment in a journal file of the configured size. Delete topics, or open the store
/// with larger journal files.
/// </summary>
public sealed class TooManyTopicsException(TopicName topic)
    : StorageException($"Cannot add metadata for topic '{topic}': the checkpoint or cursor limit is reached. Delete topics or cursors, or use larger journal files.")
{
    /// <summary>The rejected topic.</summary>
    public TopicName Topic { get; } = topic;
}
