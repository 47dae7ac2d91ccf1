using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Logs repair and retention events, and counts them by outcome in the counter <paramref name="instrument"/>.</summary>
internal sealed partial class RepairLog(ILogger log, NodeMeters meters, string instrument, string description) : IDisposable
{
    private readonly Counter<long> _segments =
        meters.Create(FailoverLog.MeterName).CreateCounter<long>(instrument, "{segment}", description);

    public void GapFilled(ReplicaGap gap, NodeId source, TimeSpan took)
    {
        Count(isDone: true);
        LogGapFilled(log, gap.Segment, gap.From, gap.SealedEnd, source, took);
    }

    public void GapStays(ReplicaGap gap, string reason)
    {
        Count(isDone: false);
        LogGapStays(log, gap.Segment, gap.From, gap.SealedEnd, reason);
    }

    public void Moved(ReplicaMove move, TimeSpan took)
    {
        Count(isDone: true);
        LogMoved(log, move.Segment, DisplayNames.ListOf(move.Wanted.Nodes), DisplayNames.ListOf(move.Expected.Nodes), took);
    }

    public void NotMoved(ReplicaMove move, string reason)
    {
        Count(isDone: false);
        LogNotMoved(log, move.Segment, DisplayNames.ListOf(move.Wanted.Nodes), DisplayNames.ListOf(move.Expected.Nodes), reason);
    }

    public void Trimmed(IReadOnlyList<PartitionStart> starts, ProposalOutcome outcome)
    {
        Count(outcome.IsSuccess, starts.Count);
        if (outcome.IsSuccess)
        {
            LogTrimmed(log, starts.Count, starts[0].Partition, starts[0].Start);
        }
        else
        {
            LogNotTrimmed(log, starts.Count, starts[0].Partition, outcome.Describe());
        }
    }

    public void Healed(SegmentId segment, NodeId source, TimeSpan took)
    {
        Count(isDone: true);
        LogHealed(log, segment, source, took);
    }

    public void NotHealed(SegmentId segment, string reason)
    {
        Count(isDone: false);
        LogNotHealed(log, segment, reason);
    }

    public void Dispose() => _segments.Meter.Dispose();

    private void Count(bool isDone, int segments = 1) =>
        _segments.Add(segments, new KeyValuePair<string, object?>("outcome", isDone ? "completed" : "failed"));

    [LoggerMessage(
        2230,
        LogLevel.Information,
        "Repaired the local replica of segment {Segment}: fetched the missing offsets {From} to {End} from node {Source} in {Took}")]
    private static partial void LogGapFilled(ILogger logger, SegmentId segment, Offset from, Offset end, NodeId source, TimeSpan took);

    [LoggerMessage(2231, LogLevel.Warning, "The local replica of segment {Segment} is still missing offsets {From} to {End}: {Reason}")]
    private static partial void LogGapStays(ILogger logger, SegmentId segment, Offset from, Offset end, string reason);

    [LoggerMessage(
        2232, LogLevel.Information, "Reassigned the replicas of segment {Segment} to {Wanted} (previously {Expected}) in {Took}")]
    private static partial void LogMoved(ILogger logger, SegmentId segment, string wanted, string expected, TimeSpan took);

    [LoggerMessage(
        2233,
        LogLevel.Warning,
        "Reassigning segment {Segment} to replicas {Wanted} (currently {Expected}) has not succeeded yet: {Reason}")]
    private static partial void LogNotMoved(ILogger logger, SegmentId segment, string wanted, string expected, string reason);

    [LoggerMessage(
        2234, LogLevel.Information, "Retention trimmed {Partitions} partitions; for example, {Partition} now starts at offset {Start}")]
    private static partial void LogTrimmed(ILogger logger, int partitions, PartitionId partition, Offset start);

    [LoggerMessage(2235, LogLevel.Warning, "Retention could not trim {Partitions} partitions, including {Partition}: {Reason}")]
    private static partial void LogNotTrimmed(ILogger logger, int partitions, PartitionId partition, string reason);

    [LoggerMessage(2237, LogLevel.Error, "Unexpected exception while repairing segment {Segment}; retrying")]
    public partial void Failed(SegmentId segment, Exception exception);

    [LoggerMessage(2238, LogLevel.Warning, "The corrupt replica of segment {Segment} was replaced from node {Source}, in {Took}")]
    private static partial void LogHealed(ILogger logger, SegmentId segment, NodeId source, TimeSpan took);

    [LoggerMessage(
        2239,
        LogLevel.Error,
        "The corrupt replica of segment {Segment} cannot be replaced now: {Reason}. Its readable part is served, "
            + "reads of the corrupt part fail, and the repair will be retried")]
    private static partial void LogNotHealed(ILogger logger, SegmentId segment, string reason);

    [LoggerMessage(2250, LogLevel.Information, "Disk balancing moved {Moved} of {Planned} planned replicas ({Bytes} bytes)")]
    public partial void Balanced(long moved, int planned, long bytes);

    [LoggerMessage(
        2251,
        LogLevel.Warning,
        "Retention keeps the remote segment {Segment} and all later records, because its arrival time is {Hours} h in the future. "
            + "Synchronize the nodes' clocks. If they are correct now, remove expired records with walrus-cli topics delete-records")]
    public partial void FutureArrival(SegmentId segment, long hours);

    [LoggerMessage(
        2252,
        LogLevel.Warning,
        "The clocks of nodes {Behind} and {Ahead} differ by at least {Hours} h. "
            + "Retention can delete records late, or early in a topic with one replica. Synchronize the nodes' clocks")]
    public partial void ClocksDiffer(NodeId behind, NodeId ahead, long hours);

    [LoggerMessage(2236, LogLevel.Critical, "{What} stopped because of an unexpected exception")]
    public partial void Died(string what, Exception exception);
}
