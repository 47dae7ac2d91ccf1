namespace Walrus.Storage;

/// <summary>
/// The topic was deleted while it was in use. If a new topic with the same name has been created since, look it up again to use it.
/// </summary>
public sealed class TopicDeletedException(TopicName topic) : StorageException($"Topic '{topic}' was deleted.")
{
    /// <summary>The topic's name.</summary>
    public TopicName Topic { get; } = topic;
}
