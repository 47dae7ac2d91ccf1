using System.Numerics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

internal sealed partial class CoordinationLog(ILogger logger, NodeId node)
{
    private long _failedLoads;

    public void Owns(PartitionId partition, SegmentNumber segment, string how) => LogOwns(logger, node, partition, segment, how);

    public void Released(PartitionId partition, SegmentNumber segment) => LogReleased(logger, node, partition, segment);

    /// <summary>Loading a coordinator's state is retried indefinitely, so only failures 1, 2, 4, 8 and so on are logged.</summary>
    public void LoadFailed(PartitionId partition, SegmentNumber segment, string problem)
    {
        long count = Interlocked.Increment(ref _failedLoads);
        if (BitOperations.IsPow2(count))
        {
            LogLoadFailed(logger, node, partition, segment, problem, count);
        }
    }

    public void NotTrimmed(PartitionId partition, SegmentNumber through, string reason) =>
        LogNotTrimmed(logger, node, partition, through, reason);

    [LoggerMessage(
        EventId = 2320,
        Level = LogLevel.Debug,
        Message = "Node {Node} is now the coordinator for partition {Partition} (current segment {Segment}); "
            + "its state was {How}")]
    private static partial void LogOwns(ILogger logger, NodeId node, PartitionId partition, SegmentNumber segment, string how);

    [LoggerMessage(
        EventId = 2321,
        Level = LogLevel.Debug,
        Message = "Node {Node} is no longer the coordinator for partition {Partition}, "
            + "because it lost leadership of segment {Segment}")]
    private static partial void LogReleased(ILogger logger, NodeId node, PartitionId partition, SegmentNumber segment);

    [LoggerMessage(
        EventId = 2322,
        Level = LogLevel.Warning,
        Message = "Node {Node} cannot load the coordinator state of partition {Partition} (current segment {Segment}) yet: "
            + "{Problem} ({Count} failures so far)")]
    private static partial void LogLoadFailed(
        ILogger logger, NodeId node, PartitionId partition, SegmentNumber segment, string problem, long count);

    [LoggerMessage(
        EventId = 2323,
        Level = LogLevel.Warning,
        Message = "Node {Node}: deleting old segments of partition {Partition} (up to segment {Through}) failed and will be "
            + "retried: {Reason}")]
    private static partial void LogNotTrimmed(ILogger logger, NodeId node, PartitionId partition, SegmentNumber through, string reason);
}
