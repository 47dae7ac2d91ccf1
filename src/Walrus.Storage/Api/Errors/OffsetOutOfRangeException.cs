namespace Walrus.Storage;

/// <summary>
/// An offset is outside the log's offset range. Thrown by <see cref="PartitionLog.TailAsync"/>, whereas single reads return
/// <see cref="ReadOutcome.OutOfRange"/>. Resume at <see cref="Start"/> if skipping entries is acceptable.
/// </summary>
public sealed class OffsetOutOfRangeException(TopicName topic, Offset offset, Offset start, Offset end)
    : StorageException($"Topic '{topic}': offset {offset} is outside the readable range, {start} to {end}.")
{
    /// <summary>The topic.</summary>
    public TopicName Topic { get; } = topic;

    /// <summary>The requested offset.</summary>
    public Offset Offset { get; } = offset;

    /// <summary>The first offset that can be read.</summary>
    public Offset Start { get; } = start;

    /// <summary>The end offset (exclusive) of the entries that the reader could see.</summary>
    public Offset End { get; } = end;
}
