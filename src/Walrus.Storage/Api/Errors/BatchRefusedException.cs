namespace Walrus.Storage;

/// <summary>The bytes are not record batches that this store can keep unchanged. Nothing was written.</summary>
public sealed class BatchRefusedException(TopicName topic, int position, string reason)
    : StorageException($"Topic '{topic}': the batch at byte {position} was rejected: {reason}.")
{
    /// <summary>The topic.</summary>
    public TopicName Topic { get; } = topic;

    /// <summary>Where the batch begins in the bytes that were given.</summary>
    public int Position { get; } = position;

    /// <summary>What is wrong with it.</summary>
    public string Reason { get; } = reason;
}
