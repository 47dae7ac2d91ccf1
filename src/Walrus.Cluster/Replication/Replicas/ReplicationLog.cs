using System.Numerics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>Replication log messages, event IDs 2000 to 2099. Record contents are never logged.</summary>
internal sealed partial class ReplicationLog(ILogger logger)
{
    private long _unreadable;
    private long _engineFailures;
    private long _notStored;
    private long _notReadable;

    /// <summary>
    /// Logs an undecodable replication message. Repeats are logged exponentially less often, so that a faulty peer cannot fill the disk.
    /// </summary>
    public void Unreadable(NodeId from)
    {
        long count = Interlocked.Increment(ref _unreadable);
        if (BitOperations.IsPow2(count))
        {
            LogUnreadable(logger, from, count);
        }
    }

    /// <summary>Logs a storage engine failure, but only the first one.</summary>
    public void EngineFailed(Exception cause)
    {
        if (Interlocked.Exchange(ref _engineFailures, 1) == 0)
        {
            LogEngineFailed(logger, cause.Message);
        }
    }

    /// <summary>
    /// Logs that this follower could not store replicated records. Repeats are logged exponentially less often, because a full disk rejects
    /// every message.
    /// </summary>
    public void NotStored(SegmentId segment, string reason)
    {
        long count = Interlocked.Increment(ref _notStored);
        if (BitOperations.IsPow2(count))
        {
            LogNotStored(logger, segment, reason, count);
        }
    }

    /// <summary>
    /// Logs that the leader could not read the records that a follower needs. Repeats are logged exponentially less often, because the read
    /// is retried indefinitely.
    /// </summary>
    public void NotReadable(SegmentId segment, NodeId follower, Offset at, string reason)
    {
        long count = Interlocked.Increment(ref _notReadable);
        if (BitOperations.IsPow2(count))
        {
            LogNotReadable(logger, segment, follower, at, reason, count);
        }
    }

    [LoggerMessage(
        2000,
        LogLevel.Information,
        "Loaded replicas of {Copies} segments; {Promised} are fenced for a failover, and {Doubted} may have lost their last records")]
    public partial void Started(int copies, int promised, int doubted);

    [LoggerMessage(
        2002,
        LogLevel.Warning,
        "Follower {Follower} of segment {Segment} reports more entries than its leader has; replication to it has stopped")]
    public partial void Contradicted(SegmentId segment, NodeId follower);

    [LoggerMessage(
        2003,
        LogLevel.Debug,
        "Follower {Follower} of segment {Segment} rejects appends from this leader, because a failover to epoch {Promised} has started")]
    public partial void Refused(SegmentId segment, NodeId follower, SegmentEpoch promised);

    [LoggerMessage(2006, LogLevel.Error, "Unexpected exception while sending to node {Peer}; continuing")]
    public partial void SendingFailed(NodeId peer, Exception defect);

    [LoggerMessage(2007, LogLevel.Warning, "{What} of segment {Segment} failed and will be retried: {Reason}")]
    public partial void WorkPostponed(string what, object segment, string reason);

    [LoggerMessage(2008, LogLevel.Error, "{What} of segment {Segment} failed: {Reason}")]
    public partial void WorkFailed(string what, object segment, string reason);

    [LoggerMessage(
        2009,
        LogLevel.Error,
        "This node led segment {Segment} before it restarted. A restarted leader does not resume its old segment, so writes to the "
            + "partition wait for a failover")]
    public partial void NotResumed(SegmentId segment);

    [LoggerMessage(
        2010,
        LogLevel.Debug,
        "The local replica of segment {Segment} now rejects its old leader, for the failover to epoch {Epoch}; "
            + "its log ends at offset {End}")]
    public partial void Promised(SegmentId segment, SegmentEpoch epoch, Offset end);

    [LoggerMessage(
        2011,
        LogLevel.Warning,
        "The replica of segment {Segment} may have lost unflushed records when the operating system restarted; it is marked as possibly "
            + "truncated")]
    public partial void Doubted(SegmentId segment);

    [LoggerMessage(2012, LogLevel.Error, "A replication loop has stopped")]
    public partial void LoopDied(Exception cause);

    [LoggerMessage(2013, LogLevel.Debug, "The replica of segment {Segment} is deleted: {Reason}")]
    public partial void Deleted(SegmentId segment, string reason);

    [LoggerMessage(
        2015,
        LogLevel.Warning,
        "This node lost its data directory while segment {Segment} was being written. Its replica is treated as incomplete, "
            + "and the leader will start a new segment")]
    public partial void Forgotten(SegmentId segment);

    [LoggerMessage(
        2016, LogLevel.Error, "The local replica of segment {Segment} is corrupt and is not read until it is replaced: {Reason}")]
    public partial void Damaged(SegmentId segment, string reason);

    [LoggerMessage(
        2017,
        LogLevel.Error,
        "The local replica of segment {Segment} is corrupt and is the only one; its readable part is served, "
            + "reads of the corrupt part fail: {Reason}")]
    public partial void OnlyCopyDamaged(SegmentId segment, string reason);

    [LoggerMessage(
        2018,
        LogLevel.Error,
        "The local replica of the open segment {Segment} is corrupt, so the segment is sealed and the replica is replaced: {Reason}")]
    public partial void OpenReplicaDamaged(SegmentId segment, string reason);

    [LoggerMessage(2019, LogLevel.Debug, "A producer checkpoint was not saved, so a restart reads more: {Reason}")]
    public partial void NoCheckpoint(string reason);

    [LoggerMessage(2001, LogLevel.Warning, "Node {From} sent an invalid replication message ({Count} so far)")]
    private static partial void LogUnreadable(ILogger logger, NodeId from, long count);

    [LoggerMessage(2004, LogLevel.Warning, "Cannot send segment {Segment} to {Follower} from offset {At}: {Reason} ({Count} so far)")]
    private static partial void LogNotReadable(ILogger logger, SegmentId segment, NodeId follower, Offset at, string reason, long count);

    [LoggerMessage(2005, LogLevel.Warning, "Cannot store the leader's entries for segment {Segment}: {Reason} ({Count} so far)")]
    private static partial void LogNotStored(ILogger logger, SegmentId segment, string reason, long count);

    [LoggerMessage(
        2014, LogLevel.Error, "The store has failed; this node neither leads nor follows any segment until it restarts: {Reason}")]
    private static partial void LogEngineFailed(ILogger logger, string reason);
}
