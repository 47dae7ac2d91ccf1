namespace Walrus.Storage;

/// <summary>
/// The cursor was deleted. Requesting a cursor with the same name from the partition creates a new cursor at the log start offset.
/// </summary>
public sealed class CursorDeletedException(TopicName topic, CursorName cursor)
    : StorageException($"Cursor '{cursor}' of topic '{topic}' was deleted.")
{
    /// <summary>The topic.</summary>
    public TopicName Topic { get; } = topic;

    /// <summary>The cursor.</summary>
    public CursorName Cursor { get; } = cursor;
}
