namespace Walrus.Storage;

/// <summary>The cursor was deleted. Getting a cursor of that name from its partition creates a new one at the start.</summary>
public sealed class CursorDeletedException(TopicName topic, CursorName cursor)
    : StorageException($"Cursor '{cursor}' of topic '{topic}' was deleted.")
{
    /// <summary>The topic.</summary>
    public TopicName Topic { get; } = topic;

    /// <summary>The cursor.</summary>
    public CursorName Cursor { get; } = cursor;
}
