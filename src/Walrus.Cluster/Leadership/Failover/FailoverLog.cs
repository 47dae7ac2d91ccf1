using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Failover logs and metrics. The caller owns the meter.</summary>
internal sealed partial class FailoverLog(ILogger log, Meter meter)
{
    /// <summary>The name of the meter for failover metrics. Replica repair and retention use the same name.</summary>
    public const string MeterName = "Walrus.Cluster.Failover";

    private readonly Counter<long> _sealsBegun =
        meter.CreateCounter<long>(
            "walrus.failover.seals.begun", "{segment}", "Segment failovers that this node started as the metadata leader, by reason.");
    private readonly Counter<long> _sealsEnded =
        meter.CreateCounter<long>(
            "walrus.failover.seals.ended", "{segment}", "Segment failovers that this node finished as the metadata leader, by outcome.");
    private readonly Histogram<double> _sealDuration =
        meter.CreateHistogram<double>(
            "walrus.failover.seal.duration",
            "s",
            "Failover duration, from fencing the old leader until the partition accepts writes again.");

    /// <summary>
    /// The segments for which a full disk has already been logged as blocking the seal, so that the warning is not repeated. The value is
    /// true if the current seal attempt is blocked too.
    /// </summary>
    private readonly ConcurrentDictionary<SegmentId, bool> _lackRoom = new();

    /// <summary>The failovers completed since the last summary.</summary>
    private readonly ConcurrentQueue<(NodeId Leader, SealReason Reason, NodeId Successor)> _taken = new();

    /// <summary>The nodes already logged as unreachable.</summary>
    private readonly HashSet<NodeId> _silent = [];

    /// <summary>
    /// Logs one summary line per node whose segments failed over. Called once no seal is pending. <paramref name="silent"/> lists the
    /// unreachable nodes.
    /// </summary>
    public void Rest(IEnumerable<NodeId> silent)
    {
        foreach (IGrouping<(NodeId, SealReason), NodeId> taken in
            _taken.GroupBy(static item => (item.Leader, item.Reason), static item => item.Successor))
        {
            (NodeId leader, SealReason reason) = taken.Key;
            List<NodeId> successors = [.. taken];
            string continuation = $"{(successors.Count == 1 ? "its segment" : $"its {successors.Count} segments")} failed over to "
                + $"{DisplayNames.ListOf(successors)}";
            switch (reason)
            {
                case SealReason.LeaderSilent:
                    _ = _silent.Add(leader);
                    LogSilent(log, leader, continuation);
                    break;
                case SealReason.LeaderRestarted:
                    LogRestarted(log, leader, continuation);
                    break;
                default:
                    LogTaken(log, leader, reason, continuation);
                    break;
            }
        }

        _taken.Clear();
        NodeId[] now = [.. silent];
        foreach (NodeId node in now.Where(_silent.Add))
        {
            LogSilent(log, node, "it led no segment");
        }

        foreach (NodeId node in _silent.Except(now).ToArray())
        {
            _ = _silent.Remove(node);
            LogAnswers(log, node);
        }
    }

    public void Began(SegmentToSeal wanted)
    {
        _sealsBegun.Add(1, new KeyValuePair<string, object?>("reason", Word(wanted.Reason)));
        if (!_lackRoom.TryUpdate(wanted.Id, newValue: false, comparisonValue: true))
        {
            LogBegan(log, wanted.Id, wanted.Segment.Epoch, wanted.Segment.Leader, wanted.Reason);
        }
    }

    public void Ended(bool isCompleted, TimeSpan took)
    {
        _sealsEnded.Add(1, new KeyValuePair<string, object?>("outcome", isCompleted ? "completed" : "given_up"));
        if (isCompleted)
        {
            _sealDuration.Record(took.TotalSeconds);
        }
    }

    public void Doubtful(SegmentId segment, Offset end) => LogDoubtful(log, segment, end);

    public void NotBegun(SegmentToSeal wanted, ProposalOutcome outcome) =>
        LogNotBegun(log, wanted.Id, wanted.Segment.Epoch, outcome.Describe());

    public void TooLong(SegmentToSeal wanted, TimeSpan took)
    {
        if (!_lackRoom.TryGetValue(wanted.Id, out bool isStillSo) || !isStillSo)
        {
            _ = _lackRoom.TryRemove(wanted.Id, out _);
            LogTooLong(log, wanted.Id, wanted.Reason, took);
        }
    }

    public void LacksRoom(SegmentId segment, NodeId node)
    {
        if (!_lackRoom.TryAdd(segment, value: true))
        {
            _lackRoom[segment] = true;
            return;
        }

        LogLacksRoom(log, segment, node);
    }

    public void Copied(SegmentId segment, CopyPart part, Offset next) => LogCopied(log, segment, part.From, next, part.Source, part.Target);

    public void Completed(SegmentToSeal wanted, SegmentMetadata segment, Offset end, SegmentMetadata? open, TimeSpan took)
    {
        _ = _lackRoom.TryRemove(wanted.Id, out _);
        Take(wanted, open?.Leader ?? NodeIncarnation.None);
        LogCompleted(
            log, wanted.Id, end, segment.Epoch, wanted.Reason, took, open?.Leader ?? NodeIncarnation.None, open?.Replicas.ToString() ?? "");
    }

    public void Continued(SegmentToSeal wanted, NodeIncarnation leader, TimeSpan took)
    {
        _ = _lackRoom.TryRemove(wanted.Id, out _);
        Take(wanted, leader);
        LogContinued(log, wanted.Id, wanted.Reason, took);
    }

    public void NotCompleted(SegmentId segment, SegmentEpoch epoch, ProposalOutcome outcome) =>
        LogNotCompleted(log, segment, epoch, outcome.Describe());

    public void StoppedLeading(int running)
    {
        _lackRoom.Clear();
        _silent.Clear();
        _taken.Clear();
        LogLeadsNoMore(log, running);
    }

    private static string Word(SealReason reason) => reason switch
    {
        SealReason.LeaderRestarted => "leader_restarted",
        SealReason.LeaderRemoved => "leader_removed",
        SealReason.LeaderSilent => "leader_silent",
        SealReason.ReplicasRemoved => "replicas_removed",
        SealReason.FollowersUnreachable => "followers_unreachable",
        SealReason.LeaderDiskFault => "leader_disk_fault",
        _ => "unfinished",
    };

    private void Take(SegmentToSeal wanted, NodeIncarnation successor) =>
        _taken.Enqueue((wanted.Segment.Leader.Node, wanted.Reason, successor.Node));

    [LoggerMessage(2210, LogLevel.Debug, "Sealing segment {Segment}, epoch {Epoch}, led by {Leader}: {Reason}")]
    private static partial void LogBegan(ILogger logger, SegmentId segment, SegmentEpoch epoch, NodeIncarnation leader, SealReason reason);

    [LoggerMessage(2211, LogLevel.Debug, "The failover of segment {Segment} in epoch {Epoch} could not start: {Reason}")]
    private static partial void LogNotBegun(ILogger logger, SegmentId segment, SegmentEpoch epoch, string reason);

    [LoggerMessage(
        2212,
        LogLevel.Debug,
        "Sealed segment {Segment} at offset {End} in epoch {Epoch} ({Reason}), after {Took}; next leader {Leader}, replicas {Replicas}")]
    private static partial void LogCompleted(
        ILogger logger,
        SegmentId segment,
        Offset end,
        SegmentEpoch epoch,
        SealReason reason,
        TimeSpan took,
        NodeIncarnation leader,
        string replicas);

    [LoggerMessage(
        2213,
        LogLevel.Debug,
        "The failover of segment {Segment} in epoch {Epoch} failed, because the metadata quorum rejected its end offset: {Reason}")]
    private static partial void LogNotCompleted(ILogger logger, SegmentId segment, SegmentEpoch epoch, string reason);

    [LoggerMessage(
        2214,
        LogLevel.Warning,
        "Sealing segment {Segment} ({Reason}) has not finished after {Took} and is retried: too few replicas are both reachable and known "
            + "to have lost no records")]
    private static partial void LogTooLong(ILogger logger, SegmentId segment, SealReason reason, TimeSpan took);

    [LoggerMessage(2215, LogLevel.Debug, "Aborted sealing segment {Segment} in epoch {Epoch}: {Reason}")]
    public partial void GivenUp(SegmentId segment, SegmentEpoch epoch, string reason);

    [LoggerMessage(2216, LogLevel.Debug, "Copied segment {Segment} (offsets {From} to {Next}) from node {Source} to node {Target}")]
    private static partial void LogCopied(ILogger logger, SegmentId segment, Offset from, Offset next, NodeId source, NodeId target);

    [LoggerMessage(2217, LogLevel.Information, "This node is now the metadata leader and runs failovers")]
    public partial void Leads();

    [LoggerMessage(
        2218,
        LogLevel.Information,
        "This node is no longer the metadata leader; the next leader takes over its {Running} unfinished failovers")]
    private static partial void LogLeadsNoMore(ILogger logger, int running);

    [LoggerMessage(2220, LogLevel.Error, "Unexpected exception while sealing segment {Segment}; retrying")]
    public partial void Failed(SegmentId segment, Exception exception);

    [LoggerMessage(
        2221,
        LogLevel.Error,
        "Possible data loss: too few of the remaining replicas of segment {Segment} are known to be complete. The segment is sealed at "
            + "offset {End}, the end of the longest replica. Any acknowledged records after that offset are lost")]
    private static partial void LogDoubtful(ILogger logger, SegmentId segment, Offset end);

    [LoggerMessage(
        2222,
        LogLevel.Warning,
        "Segment {Segment} cannot be sealed, and its partition rejects writes, until node {Node} has disk space to complete its replica: "
            + "trim or delete topics, or enlarge the volume")]
    private static partial void LogLacksRoom(ILogger logger, SegmentId segment, NodeId node);

    [LoggerMessage(
        2228,
        LogLevel.Warning,
        "Too few replicas of segment {Segment} are reachable; copying it to node {Node} before its partition accepts writes again")]
    public partial void SpareAdded(SegmentId segment, NodeId node);

    [LoggerMessage(2224, LogLevel.Warning, "Node {Node} is unreachable; {What}")]
    private static partial void LogSilent(ILogger logger, NodeId node, string what);

    [LoggerMessage(2225, LogLevel.Information, "Node {Node} restarted; {What}")]
    private static partial void LogRestarted(ILogger logger, NodeId node, string what);

    [LoggerMessage(2226, LogLevel.Information, "The segments that node {Node} led were sealed ({Reason}); {What}")]
    private static partial void LogTaken(ILogger logger, NodeId node, SealReason reason, string what);

    [LoggerMessage(2227, LogLevel.Information, "Node {Node} is reachable again")]
    private static partial void LogAnswers(ILogger logger, NodeId node);

    [LoggerMessage(
        2223,
        LogLevel.Debug,
        "Segment {Segment} needs no failover: it is empty, so its restarted leader continues to use it (trigger: {Reason}, duration: "
            + "{Took})")]
    private static partial void LogContinued(ILogger logger, SegmentId segment, SealReason reason, TimeSpan took);

    [LoggerMessage(
        2219, LogLevel.Critical, "The failover controller stopped; partitions cannot fail over while this node is the metadata leader")]
    public partial void Died(Exception exception);
}
