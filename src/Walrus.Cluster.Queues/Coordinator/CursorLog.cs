using System.Numerics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>Log messages of cursors and native groups. Record contents are never logged.</summary>
internal sealed partial class CursorLog(ILogger logger, NodeId node)
{
    private long _malformed;

    public void Broken(PartitionId partition, SegmentNumber segment, string reason) => LogBroken(logger, node, partition, segment, reason);

    public void CursorDied(CursorKey cursor, Exception cause) => LogCursorDied(logger, node, cursor, cause);

    /// <summary>Logs an undecodable message. Only occurrences 1, 2, 4, 8 and so on are logged.</summary>
    public void Malformed(NodeId from, string what)
    {
        long count = Interlocked.Increment(ref _malformed);
        if (BitOperations.IsPow2(count))
        {
            LogMalformed(logger, node, what, from, count);
        }
    }

    public void CallDied(Exception cause) => LogCallDied(logger, node, cause);

    public void WasCut(PartitionId partition, Offset place, Offset end) => LogWasCut(logger, node, partition, place, end);

    public void GroupDied(QueueKey group, Exception cause) => LogGroupDied(logger, node, group, cause);

    public void RecordsDeleted(CursorName group, TopicName topic, PartitionNumber partition, RemovedOffsets removed) =>
        LogRecordsDeleted(logger, group, removed.Count, topic, partition, removed.First);

    public void RecordsCompacted(CursorName group, TopicName topic, PartitionNumber partition, RemovedOffsets removed) =>
        LogRecordsCompacted(logger, group, removed.Count, topic, partition, removed.First);

    [LoggerMessage(
        EventId = 2314,
        Level = LogLevel.Warning,
        Message = "Group {Group} has lost {Count} unfinished records of {Topic}/{Partition} from offset {Offset}, which retention or "
            + "DeleteRecords has deleted. Keep its consumers running, or raise the topic's retention")]
    private static partial void LogRecordsDeleted(
        ILogger logger, CursorName group, long count, TopicName topic, PartitionNumber partition, Offset offset);

    [LoggerMessage(
        EventId = 2315,
        Level = LogLevel.Information,
        Message = "Group {Group} skips {Count} records of {Topic}/{Partition} from offset {Offset}, which compaction has replaced")]
    private static partial void LogRecordsCompacted(
        ILogger logger, CursorName group, long count, TopicName topic, PartitionNumber partition, Offset offset);

    [LoggerMessage(
        EventId = 2302,
        Level = LogLevel.Warning,
        Message = "Node {Node} reloads the consumer positions from offsets partition {Partition} (segment {Segment}), "
            + "because saving a position failed: {Reason}")]
    private static partial void LogBroken(ILogger logger, NodeId node, PartitionId partition, SegmentNumber segment, string reason);

    [LoggerMessage(
        EventId = 2303, Level = LogLevel.Error, Message = "Node {Node}: unexpected exception while serving cursor {Cursor}")]
    private static partial void LogCursorDied(ILogger logger, NodeId node, CursorKey cursor, Exception cause);

    [LoggerMessage(EventId = 2306, Level = LogLevel.Error, Message = "Node {Node}: cannot decode {What} from node {From} ({Count} so far)")]
    private static partial void LogMalformed(ILogger logger, NodeId node, string what, NodeId from, long count);

    [LoggerMessage(EventId = 2307, Level = LogLevel.Error, Message = "Node {Node}: a cursor request failed")]
    private static partial void LogCallDied(ILogger logger, NodeId node, Exception cause);

    [LoggerMessage(
        EventId = 2308, Level = LogLevel.Error, Message = "Node {Node}: unexpected exception while serving consumer group {Group}")]
    private static partial void LogGroupDied(ILogger logger, NodeId node, QueueKey group, Exception cause);

    [LoggerMessage(
        EventId = 2309,
        Level = LogLevel.Warning,
        Message = "Node {Node}: partition {Partition} has lost entries that were already delivered. "
            + "Consumers at offset {Place} are rewound to the new log end offset {End}")]
    private static partial void LogWasCut(ILogger logger, NodeId node, PartitionId partition, Offset place, Offset end);
}
