using System.Numerics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;

namespace Walrus.Cluster;

internal sealed partial class ProducerLog(ILogger logger, NodeId node)
{
    private long _storeFailures;

    public void Opened(SegmentId segment, int producers, SegmentNumber from) => LogOpened(logger, node, segment, producers, from);

    public void Waiting(SegmentId segment, SegmentNumber from) => LogWaiting(logger, node, segment, from);

    public void BaseLost(SegmentId segment, SegmentNumber from) => LogBaseLost(logger, node, segment, from);

    /// <summary>Throttled exponentially, because every retry hits the same error.</summary>
    public void StoreFailed(string reason)
    {
        if (BitOperations.IsPow2(Interlocked.Increment(ref _storeFailures)))
        {
            LogStoreFailed(logger, node, reason);
        }
    }

    public void Died(SegmentId segment, Exception cause) => LogDied(logger, node, segment, cause);

    [LoggerMessage(
        2600,
        LogLevel.Debug,
        "Node {Node}: segment {Segment} now accepts idempotent writes, "
            + "after recovering the sequence numbers of {Producers} producers from segment {From} onwards")]
    private static partial void LogOpened(ILogger logger, NodeId node, SegmentId segment, int producers, SegmentNumber from);

    [LoggerMessage(
        2601,
        LogLevel.Information,
        "Node {Node}: idempotent writes to segment {Segment} are delayed until the producers' sequence numbers are recovered from segment "
            + "{From}")]
    private static partial void LogWaiting(ILogger logger, NodeId node, SegmentId segment, SegmentNumber from);

    [LoggerMessage(
        2602,
        LogLevel.Error,
        "Node {Node}: the producers' sequence numbers from before segment {From} are lost on all nodes. "
            + "A producer that retries such an old batch will create duplicates in segment {Segment}")]
    private static partial void LogBaseLost(ILogger logger, NodeId node, SegmentId segment, SegmentNumber from);

    [LoggerMessage(2603, LogLevel.Error, "Node {Node}: the store failed while reading or writing producer state: {Reason}")]
    private static partial void LogStoreFailed(ILogger logger, NodeId node, string reason);

    [LoggerMessage(
        2604, LogLevel.Error, "Node {Node}: stopped recovering producer state for segment {Segment}; idempotent writes to it are rejected")]
    private static partial void LogDied(ILogger logger, NodeId node, SegmentId segment, Exception cause);
}
