namespace Walrus.Storage;

/// <summary>
/// The topic was deleted while it was in use. A topic created since under the same name is a different one: look it up again.
/// </summary>
public sealed class TopicDeletedException(TopicName topic) : StorageException($"Topic '{topic}' was deleted.")
{
    /// <summary>The topic's name.</summary>
    public TopicName Topic { get; } = topic;
}
