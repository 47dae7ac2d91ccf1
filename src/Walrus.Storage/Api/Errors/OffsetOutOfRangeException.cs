namespace Walrus.Storage;

/// <summary>
/// A tail is positioned outside the readable range: below the start, where entries were trimmed, or beyond the end. Single reads report this as
/// <see cref="ReadOutcome.OutOfRange"/>. Resume at <see cref="Start"/> if missing entries is acceptable.
/// </summary>
public sealed class OffsetOutOfRangeException(TopicName topic, Offset offset, Offset start, Offset end)
    : StorageException($"Topic '{topic}': offset {offset} is outside the readable range, {start} to {end}.")
{
    /// <summary>The topic.</summary>
    public TopicName Topic { get; } = topic;

    /// <summary>The offset that was asked for.</summary>
    public Offset Offset { get; } = offset;

    /// <summary>The first offset that can be read.</summary>
    public Offset Start { get; } = start;

    /// <summary>The visible end, exclusive.</summary>
    public Offset End { get; } = end;
}
