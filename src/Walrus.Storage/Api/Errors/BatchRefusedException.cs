namespace Walrus.Storage;

/// <summary>A record batch was rejected as invalid. Nothing was written.</summary>
public sealed class BatchRefusedException(TopicName topic, int position, string reason)
    : StorageException($"Topic '{topic}': the batch at byte {position} was rejected: {reason}.")
{
    /// <summary>The topic.</summary>
    public TopicName Topic { get; } = topic;

    /// <summary>The batch's byte position in the input.</summary>
    public int Position { get; } = position;

    /// <summary>The reason for the rejection.</summary>
    public string Reason { get; } = reason;
}
