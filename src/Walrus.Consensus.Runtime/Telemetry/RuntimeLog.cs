using System.Numerics;
using Microsoft.Extensions.Logging;

namespace Walrus.Consensus.Runtime;

/// <summary>Log messages of the Raft host. Command payloads are never logged.</summary>
internal sealed partial class RuntimeLog(ILogger logger)
{
    public const string Category = "Walrus.Consensus.Runtime";

    private long _rejected;
    private long _unreadable;

    /// <summary>
    /// Logs an invalid message. Only occurrences 1, 2, 4, 8 and so on are logged, so that a faulty peer cannot fill the disk.
    /// </summary>
    public void Rejected(NodeId node, Message message, StepOutcome outcome)
    {
        _rejected++;
        if (BitOperations.IsPow2(_rejected))
        {
            LogRejected(node, message.GetType().Name, message.From, outcome, _rejected);
        }
    }

    /// <summary>Logs an undecodable message, throttled like <see cref="Rejected"/>. Thread-safe.</summary>
    public void Unreadable(NodeId node, NodeId from, string reason)
    {
        long count = Interlocked.Increment(ref _unreadable);
        if (BitOperations.IsPow2(count))
        {
            LogUnreadable(node, from, reason, count);
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Node {Node} starts in term {Term} with its Raft log ending at {Last}; members {Members}")]
    public partial void Started(NodeId node, Term term, LogPosition last, MemberSet members);

    [LoggerMessage(
        2,
        LogLevel.Error,
        "Node {Node} may not vote: {Loss} Stop it, move its data directory away, and start it again with the same node id and --join.")]
    public partial void Lost(NodeId node, string loss);

    [LoggerMessage(
        3,
        LogLevel.Warning,
        "Node {Node} reuses the data directory of node {Former}, and discards that node's Raft log, votes and snapshots")]
    public partial void TookOver(NodeId node, NodeId former);

    [LoggerMessage(4, LogLevel.Information, "Node {Node} is {Role}; leader {Leader}, term {Term}")]
    public partial void RoleChanged(NodeId node, Role role, NodeId leader, Term term);

    [LoggerMessage(5, LogLevel.Warning, "Node {Node} dropped a {Message} from node {From}: {Outcome} ({Count} so far)")]
    private partial void LogRejected(NodeId node, string message, NodeId from, StepOutcome outcome, long count);

    [LoggerMessage(12, LogLevel.Warning, "Node {Node} dropped an invalid Raft message from node {From}: {Reason} ({Count} so far)")]
    private partial void LogUnreadable(NodeId node, NodeId from, string reason, long count);

    [LoggerMessage(6, LogLevel.Information, "Node {Node} took a snapshot at {Position}, {Bytes} bytes")]
    public partial void SnapshotKept(NodeId node, LogPosition position, long bytes);

    [LoggerMessage(7, LogLevel.Information, "Node {Node} installed its leader's snapshot at {Position}, {Bytes} bytes")]
    public partial void SnapshotInstalled(NodeId node, LogPosition position, long bytes);

    [LoggerMessage(
        8, LogLevel.Warning, "Node {Node} received a snapshot at {Position} that does not match its checksum; fetching it again")]
    public partial void SnapshotDamaged(NodeId node, LogPosition position);

    [LoggerMessage(
        9, LogLevel.Warning, "Node {Node} could not take a snapshot ({Reason}); its Raft log is not compacted until a snapshot succeeds")]
    public partial void SnapshotFailed(NodeId node, string reason);

    [LoggerMessage(10, LogLevel.Error, "Raft has stopped on node {Node}: {Reason}")]
    public partial void Failed(Exception cause, NodeId node, string reason);

    [LoggerMessage(11, LogLevel.Error, "A callback for Raft role changes on node {Node} threw an exception")]
    public partial void WatcherFailed(Exception cause, NodeId node);
}
