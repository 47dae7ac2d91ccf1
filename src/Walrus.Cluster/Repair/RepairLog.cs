using Microsoft.Extensions.Logging;

namespace Walrus.Cluster;

/// <summary>What repair and retention log and count.</summary>
internal sealed partial class RepairLog(ILogger log, RepairCounter counter)
{
    public void GapFilled(ReplicaGap gap, NodeId source, TimeSpan took)
    {
        counter.Ended(isDone: true);
        LogGapFilled(log, gap.Segment, gap.From, gap.SealedEnd, source, took);
    }

    public void GapStays(ReplicaGap gap, string reason)
    {
        counter.Ended(isDone: false);
        LogGapStays(log, gap.Segment, gap.From, gap.SealedEnd, reason);
    }

    public void Moved(ReplicaMove move, TimeSpan took)
    {
        counter.Ended(isDone: true);
        LogMoved(log, move.Segment, PeopleNames.ListOf(move.Wanted.Nodes), PeopleNames.ListOf(move.Expected.Nodes), took);
    }

    public void NotMoved(ReplicaMove move, string reason)
    {
        counter.Ended(isDone: false);
        LogNotMoved(log, move.Segment, PeopleNames.ListOf(move.Wanted.Nodes), PeopleNames.ListOf(move.Expected.Nodes), reason);
    }

    public void Trimmed(IReadOnlyList<PartitionStart> starts, ProposalOutcome outcome)
    {
        counter.Ended(outcome.IsSuccess, starts.Count);
        if (outcome.IsSuccess)
        {
            LogTrimmed(log, starts.Count, starts[0].Partition, starts[0].Start);
        }
        else
        {
            LogNotTrimmed(log, starts.Count, starts[0].Partition, outcome.Result is { } result ? RefusalTexts.Describe(result) : outcome.Fate.ToString());
        }
    }

    public void Healed(SegmentId segment, NodeId source, TimeSpan took)
    {
        counter.Ended(isDone: true);
        LogHealed(log, segment, source, took);
    }

    public void NotHealed(SegmentId segment, string reason)
    {
        counter.Ended(isDone: false);
        LogNotHealed(log, segment, reason);
    }

    public void Failed(SegmentId segment, Exception defect) => LogFailed(log, segment, defect);

    public void Died(string what, Exception cause) => LogDied(log, what, cause);

    [LoggerMessage(2230, LogLevel.Information, "Completed the local copy of segment {Segment}, {From} to {End}, from node {Source}, in {Took}")]
    private static partial void LogGapFilled(ILogger logger, SegmentId segment, Offset from, Offset end, NodeId source, TimeSpan took);

    [LoggerMessage(2231, LogLevel.Warning, "The local copy of segment {Segment} still lacks {From} to {End}: {Reason}")]
    private static partial void LogGapStays(ILogger logger, SegmentId segment, Offset from, Offset end, string reason);

    [LoggerMessage(2232, LogLevel.Information, "Replicas of segment {Segment} are now {Wanted} instead of {Expected}, after {Took}")]
    private static partial void LogMoved(ILogger logger, SegmentId segment, string wanted, string expected, TimeSpan took);

    [LoggerMessage(2233, LogLevel.Warning, "Replicas of segment {Segment} could not be changed to {Wanted} from {Expected} yet: {Reason}")]
    private static partial void LogNotMoved(ILogger logger, SegmentId segment, string wanted, string expected, string reason);

    [LoggerMessage(2234, LogLevel.Information, "Retention trimmed {Partitions} partitions; the first, {Partition}, now starts at {Start}")]
    private static partial void LogTrimmed(ILogger logger, int partitions, PartitionId partition, Offset start);

    [LoggerMessage(2235, LogLevel.Warning, "Retention could not trim {Partitions} partitions, the first of them {Partition}: {Reason}")]
    private static partial void LogNotTrimmed(ILogger logger, int partitions, PartitionId partition, string reason);

    [LoggerMessage(2237, LogLevel.Error, "Unexpected exception while repairing segment {Segment}; retrying")]
    private static partial void LogFailed(ILogger logger, SegmentId segment, Exception exception);

    [LoggerMessage(2238, LogLevel.Warning, "The damaged copy of segment {Segment} was replaced from node {Source}, in {Took}")]
    private static partial void LogHealed(ILogger logger, SegmentId segment, NodeId source, TimeSpan took);

    [LoggerMessage(2239, LogLevel.Error, "The damaged copy of segment {Segment} cannot be replaced now: {Reason}. Its readable part is served, reads of the damaged part fail, and the repair will be retried")]
    private static partial void LogNotHealed(ILogger logger, SegmentId segment, string reason);

    [LoggerMessage(2236, LogLevel.Critical, "{What} ended")]
    private static partial void LogDied(ILogger logger, string what, Exception exception);
}
