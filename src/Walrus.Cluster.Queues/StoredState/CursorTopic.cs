using System.Buffers.Binary;
using System.Text;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>The internal topic that stores the positions of cursors and native groups.</summary>
public static class CursorTopic
{
    /// <summary>
    /// Maximum entries per segment of the internal topic that stores consumer positions. Limits a new coordinator's load time to about a
    /// second.
    /// </summary>
    public const long CursorSegmentEntriesMax = 200_000;

    /// <summary>The topic name.</summary>
    public static TopicName Name { get; } = new("__walrus_cursors");

    /// <summary>
    /// The required configuration, regardless of cluster defaults: quorum acks, small segments that load quickly, and unlimited retention.
    /// </summary>
    public static TopicConfiguration Configuration { get; } = new()
    {
        Acks = AckPolicy.Quorum,
        SegmentEntriesMax = CursorSegmentEntriesMax,
        SegmentBytesMax = QueueLimits.CursorSegmentBytesMax,
        Retention = RetentionBounds.Keep,
    };

    /// <summary>
    /// Maps a cursor to its partition: the CRC-32C of topic ID (8 bytes), partition number (4 bytes, both little-endian) and UTF-8 name,
    /// modulo <paramref name="partitions"/>. Stored data depends on this mapping, so it must never change.
    /// </summary>
    public static PartitionNumber PartitionOf(PartitionId partition, CursorName name, int partitions)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(partitions);
        Span<byte> bytes = stackalloc byte[sizeof(long) + sizeof(int) + NameRules.CharsMax];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, partition.Topic.Value);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[sizeof(long)..], partition.Number.Value);
        int length = sizeof(long) + sizeof(int) + Encoding.UTF8.GetBytes(name.Value, bytes[(sizeof(long) + sizeof(int))..]);
        return new PartitionNumber((int)(Crc32C.Compute(bytes[..length]) % (uint)partitions));
    }
}
