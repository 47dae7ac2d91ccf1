namespace Walrus.Storage.Topics;

/// <summary>
/// Upper limits for the bytes that each topic, consumer position or other item adds to the metadata checkpoint at the start of each journal
/// file.
/// </summary>
internal static class CheckpointSize
{
    private const int ItemBytes = 40;

    /// <summary>Returns the maximum checkpoint bytes of a new topic, including its retention policy.</summary>
    public static int OfTopic(TopicName name, int partitions) => (2 * ItemBytes) + name.Value.Length + (partitions * ItemBytes);

    /// <summary>Returns the maximum checkpoint bytes of an existing topic, including its segments and cursors.</summary>
    public static int Of(Topic topic) => OfTopic(topic.Name, topic.Partitions.Count)
        + topic.Partitions.Sum(log => ((log.Segments.Count - 1) * OfSegment) + log.Cursors.Sum(cursor => OfCursor(cursor.Name)));

    public static int OfCursor(CursorName name) => ItemBytes + name.Value.Length;

    /// <summary>
    /// Returns the maximum bytes that a key-value pair adds to the metadata checkpoint. Includes an extra sixth, because a value is never
    /// split across checkpoint records and can therefore leave part of a record unused.
    /// </summary>
    public static int OfValue(ValueName name, int valueBytes)
    {
        int bytes = ItemBytes + name.Value.Length + valueBytes;
        return bytes + (bytes / 6) + 1;
    }

    public static int OfSegment => ItemBytes;

    public static int OfPack => ItemBytes;
}
